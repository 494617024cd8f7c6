using System.Globalization;
using Quorate.Hosting.Fencing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Cli.Timing;

/// <summary>The part of <c>quorate timing</c> that shows how long each fence device may take.</summary>
internal static class FenceTimingTable
{
    public static async Task PrintAsync(
        ClusterConfiguration configuration, IReadOnlyList<string> directories, TimeSpan baseLimit, TextWriter output,
        CancellationToken cancellation)
    {
        if (configuration.Nodes.Any(node => node.HasFenceDevice))
        {
            await output.WriteLineAsync("At worst, to switch a fence device off (delay, fence timeout and the agent's own timeouts)");
        }

        FenceMetadataSource source = new(new FenceAgentRunner(directories));
        foreach (ClusterNode node in configuration.Nodes)
        {
            foreach ((string method, FenceDevice configured) in
                node.FenceMethods.SelectMany(method => method.Devices, (method, device) => (method.Name, device)))
            {
                FenceMetadata metadata = FenceMetadata.From(await source.ReadAsync(configured.Agent, cancellation));
                FenceDevice device = FenceClassifier.Classify(configured, metadata);
                TimeSpan total = device.Delay + FenceTimeouts.Of(device, "off", baseLimit);
                string note = metadata.IsDeclared ? "" : $"; defaults of {device.Agent} not included: no metadata on this machine";
                await output.WriteLineAsync(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{total.TotalMilliseconds,9:0} ms  {node.Name}, method {method}, device {device.Name} "
                    + $"(delay {device.Delay.TotalSeconds} s){note}"));
            }
        }
    }
}
