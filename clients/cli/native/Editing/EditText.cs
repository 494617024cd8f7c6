using Quorate.Contracts.Views;
using Quorate.Model.Configuration;

namespace Quorate.Cli.Editing;

/// <summary>The output of the editing commands. It contains no XML, which could show passwords.</summary>
internal static class EditText
{
    public static string Join(IEnumerable<string> lines) =>
        string.Join(Environment.NewLine, lines.Select(line => string.Concat(line.Select(letter => char.IsControl(letter) ? ' ' : letter))));

    public static string Of(ConfigProblem finding) =>
        Join([$"{finding.Severity.ToString().ToLowerInvariant()} [{finding.Code}]: {finding.Text}"]);

    /// <summary>The services that the edit would start, stop, move or delay, or leave down although they are enabled.</summary>
    public static IEnumerable<string> Placement(ConfigurationPreview preview) =>
        from service in preview.Simulation?.Services ?? []
        where !preview.IsUnchanged && !service.IsUnrelated
        where service.Action is not ("stay" or "adjust") && service is not { Action: "none", State: Contracts.ServiceState.Disabled }
        where service.Operations is null || service.Action is "start" or "none" or "wait" // The report has the others.
        let action = service.Action == "none" ? "not run" : service.Action
        let node = service.Node is null ? "" : $" {(action is "move" or "migrate" ? "to" : "on")} {service.Node}"
        select $"{service.Name} would {action}{node}: {service.Reason}";
}
