using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>What follows from the code of a finding. <c>docs/status.md</c> lists the codes.</summary>
internal static class FindingCodes
{
    /// <summary>Precedes the kind of a <see cref="ProblemView"/>.</summary>
    public const string ControlPlane = "control-plane-";

    /// <summary>A finding can cause those of a higher rank.</summary>
    public static int CausalRankOf(FindingView finding) => finding.Code switch
    {
        ControlPlane + "database" when finding.Severity == Severity.Critical => 0,
        ControlPlane + "bus" => 1,
        "unconfirmed" or "failsafe" => 2,
        "no-quorum" => 3,
        "fence-failed" or "fence-distrusted" => 4,
        "node-lost" or ControlPlane + "node" => 5,
        "maintenance" or "locked" => 6,
        "service-failed" => 7,
        "join" or "node-unhealthy" => 8,
        "node-offline" or "node-drained" => 9,
        _ => finding.Check == "service" ? 10 : 11,
    };

    /// <summary>Whether a warning of the status is a problem or only a note, and what to run for its details.</summary>
    public static (string Severity, string? Remedy) Of(WarningView warning) => warning.Kind switch
    {
        "fence-failed" => (Severity.Warning, $"See quorate fence log {ShellWord.Quote(warning.Subject ?? "")} and repair the device."),
        "single-point-of-failure" or "server-note" or "node-flapping" => (Severity.Note, null),
        "health" => (Severity.Warning, "See the log of that scheduler."),
        _ => (Severity.Warning, warning.Code == "node-unhealthy" ? "Correct that on the node." : null),
    };

    /// <summary>The identity of a problem. A service or a node has only one, although its code changes while it recovers.</summary>
    public static string KeyOf(FindingView finding) => finding switch
    {
        { Check: "service" or "stray", Service: { } service } => KeyOf(service),
        { Code: "node-lost" or "node-offline" or "node-drained", Node: { } node } => KeyOf(node),
        _ => $"{finding.Code}/{finding.Subject}/{finding.Node}/{finding.Service}",
    };

    public static string KeyOf(NodeName node) => $"node/{node}";

    public static string KeyOf(ServiceName service) => $"service/{service}";
}
