using System.Collections.Immutable;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;

namespace Quorate.Model.Fencing;

/// <summary>The capabilities of a fence agent, from its <c>metadata</c> action.</summary>
public sealed record FenceMetadata
{
    private const string MonitorCaseLabel = """^([^#\n]*(;;|\sin\s))?[ \t(]*([\w*="'-]+ *\| *)*[*"']*(action=)?monitor[*"']* *[|)]""";

    /// <summary>Assumed when the metadata cannot be read: <c>status</c> is required, and <c>on</c> is not known to be safe.</summary>
    public static FenceMetadata Unreadable { get; } = new();

    /// <summary>True if the agent described itself; false if the actions are assumed.</summary>
    public bool IsDeclared { get; init; }

    /// <summary>True for a shell script that has no metadata action.</summary>
    public bool IsPlainScript { get; init; }

    /// <summary>The name that the agent gives itself, which a wrapper preserves; may be empty.</summary>
    public string Name { get; init; } = "";

    /// <summary>The supported actions.</summary>
    public ImmutableSortedSet<string> Actions { get; init; } = ["off", "on", "status"];

    /// <summary>The <c>timeout</c> attribute of each action; empty text if it has none.</summary>
    public ImmutableDictionary<string, string> ActionTimeouts { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>The default of each parameter; empty text if it has none.</summary>
    public ImmutableDictionary<string, string> Defaults { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>True if <c>on</c> is marked <c>automatic</c>: it restores access rather than power.</summary>
    public bool NeedsUnfencing { get; init; }

    /// <summary>True if <c>on</c> is marked <c>on_target</c>: it works only on the node itself.</summary>
    public bool UnfencesOnTarget { get; init; }

    /// <summary>True for a reset switch, which has <c>reboot</c> but no <c>off</c>.</summary>
    public bool OnlyReboots => !Actions.Contains("off") && Actions.Contains("reboot");

    internal FenceParameters Parameters { get; init; } = FenceParameters.Unknown;

    /// <summary>Interprets an agent's XML, or the text of a script without any. Unusable input gives <see cref="Unreadable"/>.</summary>
    public static FenceMetadata From((string? Xml, string? Script) source)
    {
        if (source.Script is { } script)
        {
            // Only a case label counts. A script without one may handle monitor in a default branch that fences.
            bool hasMonitor = Regex.IsMatch(script, MonitorCaseLabel, RegexOptions.Multiline | RegexOptions.NonBacktracking);
            return new() { IsPlainScript = true, Actions = hasMonitor ? Unreadable.Actions.Add("monitor") : Unreadable.Actions };
        }

        try
        {
            return source.Xml is null ? Unreadable : Read(XElement.Parse(source.Xml));
        }
        catch (XmlException)
        {
            return Unreadable;
        }
    }

    private static FenceMetadata Read(XElement root)
    {
        Dictionary<string, XElement> actions = ByName(root.Elements("actions").Elements("action"));
        XElement? on = actions.GetValueOrDefault("on");
        return !actions.ContainsKey("off") && !actions.ContainsKey("reboot") ? Unreadable : new()
        {
            IsDeclared = true,
            Name = Text(root, "name"),
            Actions = [.. actions.Keys],
            ActionTimeouts = actions.ToImmutableDictionary(action => action.Key, action => Text(action.Value, "timeout")),
            Defaults = ByName(root.Elements("parameters").Elements("parameter"))
                .ToImmutableDictionary(parameter => parameter.Key, parameter => Text(parameter.Value.Element("content"), "default")),
            Parameters = FenceParameters.Of([.. root.Elements("parameters").Elements("parameter")]),
            NeedsUnfencing = Text(on, "automatic") is "1" or "true" || Text(on, "required") is "1" or "true",
            UnfencesOnTarget = Text(on, "on_target") is "1" or "true",
        };
    }

    private static Dictionary<string, XElement> ByName(IEnumerable<XElement> elements) =>
        elements.DistinctBy(element => Text(element, "name")).ToDictionary(element => Text(element, "name"));

    private static string Text(XElement? element, string attribute) => element?.Attribute(attribute)?.Value.Trim() ?? "";
}
