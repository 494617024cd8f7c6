using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Recognizes the findings that the absence of a machine causes.</summary>
internal static class AbsenceEffects
{
    public static bool Explains(NodeName node, FindingView finding) => finding.Code switch
    {
        Examination.NodeLoss or "replica-silent" or "connection" => true,
        FindingCodes.ControlPlane + Problems.OneCopy or FindingCodes.ControlPlane + Problems.Takeover => true,
        FindingCodes.ControlPlane + Problems.Bus => false,
        { } code when code.StartsWith(FindingCodes.ControlPlane, StringComparison.Ordinal) =>
            finding.Subject is not { } server || ControlPlaneLoss.IsHost(server.Split(':')[0], node),
        "replica-degraded" => finding.Subject?.Split('-', 2) is [_, var machine] && ControlPlaneLoss.IsHost(machine, node),
        "installation" or "fencing" or "stray" or "node-unhealthy" => finding.Node == node && finding.Service is null,
        _ => false,
    };
}
