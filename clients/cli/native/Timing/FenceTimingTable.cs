using System.Globalization;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Hosting.Fencing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Cli.Timing;

/// <summary>The part of <c>quorate timing</c> that shows how long each fence device may take.</summary>
internal static class FenceTimingTable
{
    public static async Task<List<Row>> ReadAsync(
        ClusterConfiguration configuration, IReadOnlyList<string> directories, TimeSpan baseLimit, CancellationToken cancellation)
    {
        List<Row> rows = [];
        FenceMetadataSource source = new(new FenceAgentRunner(directories));
        foreach (ClusterNode node in configuration.Nodes)
        {
            foreach ((string method, FenceDevice configured) in
                node.FenceMethods.SelectMany(method => method.Devices, (method, device) => (method.Name, device)))
            {
                FenceMetadata metadata = FenceMetadata.From(await source.ReadAsync(configured.Agent, cancellation));
                FenceDevice device = FenceClassifier.Classify(configured, metadata);
                TimeSpan total = device.Delay + FenceTimeouts.Of(device, "off", baseLimit);
                rows.Add(new Row(node.Name.Value, method, device, total, metadata.IsDeclared));
            }
        }

        return rows;
    }

    public static async Task PrintAsync(
        ClusterConfiguration configuration, IReadOnlyList<string> directories, TimeSpan baseLimit, TextWriter output,
        CancellationToken cancellation)
    {
        if (configuration.Nodes.Any(node => node.HasFenceDevice))
        {
            output.WriteLine("At worst, to switch a fence device off (delay, fence timeout and the agent's own timeouts)");
        }

        foreach (Row row in await ReadAsync(configuration, directories, baseLimit, cancellation))
        {
            string note = row.HasMetadata ? "" : $"; defaults of {row.Device.Agent} not included: no metadata on this machine";
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{row.Total.TotalMilliseconds,9:0} ms  {row.Node}, method {row.Method}, device {row.Device.Name} "
                + $"(delay {row.Device.Delay.TotalSeconds} s){note}"));
        }
    }

    public static JsonArray Json(IEnumerable<Row> rows) => JsonOutput.Array(rows.Select(row => new JsonObject
    {
        ["node"] = row.Node,
        ["method"] = row.Method,
        ["device"] = row.Device.Name,
        ["delayMilliseconds"] = (long)row.Device.Delay.TotalMilliseconds,
        ["totalMilliseconds"] = (long)row.Total.TotalMilliseconds,
        ["hasMetadata"] = row.HasMetadata,
    }));

    /// <summary>The longest time to switch one device off.</summary>
    internal sealed record Row(string Node, string Method, FenceDevice Device, TimeSpan Total, bool HasMetadata);
}
