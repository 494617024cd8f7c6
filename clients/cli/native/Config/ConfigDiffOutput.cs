using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Cli.Config;

/// <summary>The difference between two configurations as a person or a program reads it.</summary>
internal static class ConfigDiffOutput
{
    private static readonly JsonWriterOptions Readable = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Services first, each with its operations in order, then all that stops and starts nothing.</summary>
    public static string Text(
        ClusterConfiguration before, ClusterConfiguration after, ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes)
    {
        List<string> lines = [string.Create(CultureInfo.InvariantCulture, $"version {before.Version} to {after.Version}{Advice(before, after)}")];
        lines.AddRange(ChangeReport.Lines(delta, outcomes));
        if (lines.Count == 1)
        {
            lines.Add("nothing would stop, start or be reconfigured");
        }

        return string.Join(Environment.NewLine, lines.Select(OnOneLine));
    }

    /// <summary>
    /// <c>{"oldVersion", "newVersion", "services": [{"name", "change", "reason", "leftRunning", "down": [{"resource", "action", "reason"}],
    /// "up": [...]}], "elements": [{"element", "change", "reason"}]}</c>. <c>affected</c> lists, like <c>services</c>, those
    /// whose definition is unchanged. Against a cluster, a service may have <c>waitReason</c>, and an operation has <c>node</c>.
    /// </summary>
    public static string Json(
        ClusterConfiguration before, ClusterConfiguration after, ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes)
    {
        using MemoryStream bytes = new();
        using (Utf8JsonWriter writer = new(bytes, Readable))
        {
            writer.WriteStartObject();
            writer.WriteNumber("oldVersion", before.Version);
            writer.WriteNumber("newVersion", after.Version);
            ILookup<bool, ServiceEffect> byDifference = ChangeReport.Of(delta, outcomes).ToLookup(effect => effect.Delta is not null);
            Write(writer, "services", byDifference[true]);
            Write(writer, "affected", byDifference[false]);
            writer.WriteStartArray("elements");
            foreach (ElementDelta element in delta.Elements)
            {
                writer.WriteStartObject();
                writer.WriteString("element", element.Element);
                writer.WriteString("change", Word(element.Kind));
                writer.WriteString("reason", element.Reason);
                writer.WriteEndObject();
            }

            writer.WriteEndArray();
            writer.WriteEndObject();
        }

        return Encoding.UTF8.GetString(bytes.ToArray());
    }

    /// <summary>Source: issue 4, deliverable 5: a version must grow to be applied.</summary>
    private static string Advice(ClusterConfiguration before, ClusterConfiguration after) =>
        after.Digest != before.Digest && after.Version <= before.Version ? ": raise config_version, or the new configuration cannot be applied" : "";

    private static void Write(Utf8JsonWriter writer, string name, IEnumerable<ServiceEffect> effects)
    {
        writer.WriteStartArray(name);
        foreach (ServiceEffect effect in effects)
        {
            writer.WriteStartObject();
            writer.WriteString("name", effect.Name.Value);
            writer.WriteString("change", effect.Delta?.Kind.ToString().ToLowerInvariant() ?? effect.Outcome?.Action);
            writer.WriteString("reason", effect.Reason);
            writer.WriteBoolean("leftRunning", effect.Delta is { IsLeftRunning: true, Down.IsEmpty: true });
            if (effect.Outcome?.WaitReason is { } wait)
            {
                writer.WriteString("waitReason", wait);
            }

            Write(writer, "down", effect.Operations.Where(operation => operation.Action == "stop"));
            Write(writer, "up", effect.Operations.Where(operation => operation.Action != "stop"));
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter writer, string phase, IEnumerable<ResourceOperationView> operations)
    {
        writer.WriteStartArray(phase);
        foreach (ResourceOperationView operation in operations)
        {
            writer.WriteStartObject();
            writer.WriteString("resource", operation.Resource);
            writer.WriteString("action", operation.Action);
            writer.WriteString("reason", operation.Reason);
            if (operation.Node is { } node)
            {
                writer.WriteString("node", node.Value);
            }

            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static string OnOneLine(string line) => string.Concat(line.Select(letter => char.IsControl(letter) ? ' ' : letter));

    private static string Word(DeltaKind kind) => kind.ToString().ToLowerInvariant();
}
