using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Cli.Editing;

/// <summary>The output of the editing commands. It contains no XML, which could show passwords.</summary>
internal static class EditText
{
    public static string Join(IEnumerable<string> lines) =>
        string.Join(Environment.NewLine, lines.Select(line => string.Concat(line.Select(letter => char.IsControl(letter) ? ' ' : letter))));

    public static string Of(ConfigProblem finding) =>
        Join([$"{finding.Severity.ToString().ToLowerInvariant()} [{finding.Code}]: {finding.Text}"]);

    public static IEnumerable<string> Changes(ConfigurationDelta delta) => delta.Services.SelectMany(Changes)
        .Concat(delta.Elements.Select(element => $"{element.Element}: {element.Reason}"));

    /// <summary>The services that would start, stop, move or wait, and those that would remain down although enabled.</summary>
    public static IEnumerable<string> Placement(SimulationView? simulation) =>
        from service in simulation?.Services ?? []
        where service.Action is not ("stay" or "adjust") && service is not { Action: "none", State: Contracts.ServiceState.Disabled }
        let action = service.Action == "none" ? "not run" : service.Action
        let node = service.Node is null ? "" : $" {(action is "move" or "migrate" ? "to" : "on")} {service.Node}"
        select $"{service.Name} would {action}{node}: {service.Reason}";

    private static IEnumerable<string> Changes(ServiceDelta service) =>
        (service.WaitsForEnable ? [] : service.Down.Concat(service.Up))
            .Select(operation => $"  {operation.Kind.ToString().ToLowerInvariant()} {operation.Node.Label}"
                + (operation.Reason == service.Reason ? "" : $": {operation.Reason}"))
            .Prepend(Heading(service));

    /// <summary>The delta's own reason assumes that the service is running.</summary>
    private static string Heading(ServiceDelta service) =>
        service.Kind == ServiceDeltaKind.Adjusted && service.Down.Length + service.Up.Length > 0
            ? $"{service.Name} changes. If it is running:"
            : $"{service.Name}: {service.Reason}";
}
