using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Reports whether each power device has been seen to switch its node. That a device responds does not show this.</summary>
internal static class FenceFindings
{
    public const string WarningKind = "fence-distrusted";

    public static bool IsDistrusted(NodeView node, string device) => DeviceDistrust.Of(node.Name, HistoryOf(node, device)) is not null;

    /// <summary>A check that has just passed has corrected a false status, although the membership does not show that yet.</summary>
    public static NodeView AfterCheck(NodeView node, IReadOnlyList<FenceDeviceStatus>? checks) => node with
    {
        FenceDevices = node.FenceDevices?.Select(history =>
            (checks ?? []).Any(check => (check.Node, check.Device, check.IsUp) == (node.Name, history.Device, true))
                ? history with { MisreportsStatus = false } : history).ToArray(),
    };

    public static IEnumerable<WarningView> WarningsOf(ClusterView cluster) =>
        from node in cluster.Nodes
        from history in node.FenceDevices ?? []
        let distrust = DeviceDistrust.Of(node.Name, history)
        where distrust is not null
        select new WarningView
        {
            Kind = WarningKind, Subject = history.Device, Text = $"Fence device {history.Device} of node {node.Name}: {distrust}",
        };

    /// <summary>The finding for a machine that a fence has left off because it may be suspended.</summary>
    public static IEnumerable<WarningView> WarningsOfFenced(NodeView fenced, IEnumerable<FenceAttempted> attempts) =>
        from device in attempts.Where(attempt => attempt.Incarnation == fenced.Incarnation).GroupBy(attempt => attempt.Device)
        where device.Any(attempt => attempt is { Action: "off", Outcome: "isOff" })
            && !device.Any(attempt => attempt is { Action: "off" or "on", Outcome: "done" })
        select new WarningView
        {
            Kind = "fence-left-off", Subject = fenced.Name.Value,
            Text = $"Fence device {device.Key} did not find {fenced.Name} running, so it stays off. If it is suspended, it would resume "
                + "with its services running. Discard any saved state, and boot it.",
        };

    /// <param name="lost">A node that waits to be fenced.</param>
    /// <param name="attempts">Its latest, oldest first.</param>
    public static IEnumerable<WarningView> WarningsOf(NodeView lost, IEnumerable<FenceAttempted> attempts)
    {
        FenceAttempted[] own = [.. attempts.Where(attempt => attempt.Incarnation == lost.Incarnation)];
        FenceAttempted? failure = own is [.., { Action: "off", Outcome: "done" }, { Outcome: "isOn" } stillOn]
            ? stillOn : own.LastOrDefault(attempt => attempt.Outcome is "failed" or "timedOut" or "unstartable");
        string outcome = failure?.Outcome switch
        {
            "isOn" => "the node is still on", "timedOut" => "it timed out", "unstartable" => "its agent cannot run", _ => "it failed",
        };
        return failure is null ? [] :
        [
            new()
            {
                Kind = "fence-failed", Subject = lost.Name.Value,
                Text = $"Fence device {failure.Device} did not fence {lost.Name}: {outcome}"
                    + $"{(failure.Detail.Length > 0 ? $" ({PlainText.Line(failure.Detail).Trim()})" : "")}. Fencing is retried.",
            },
        ];
    }

    public static IEnumerable<FindingView> Of(ClusterConfiguration configuration, IEnumerable<NodeView> nodes) =>
        from node in nodes
        from device in (configuration.FindNode(node.Name)?.FenceMethods ?? []).SelectMany(method => method.Devices)
            .DistinctBy(device => device.Name)
        where HistoryOf(node, device.Name) is not null || (node.Boot is not null && RideThrough.MayCutPower(device))
        let found = Describe(node, HistoryOf(node, device.Name))
        select new FindingView
        {
            Code = found.Severity == "warning" ? WarningKind : "fence-proof", Subject = device.Name,
            Severity = found.Severity, Check = "fence-proof", Node = node.Name, Remedy = found.Remedy,
            Text = $"Fence device {device.Name} of {node.Name}{found.Text}.",
        };

    private static FenceDeviceHistory? HistoryOf(NodeView node, string device) =>
        node.FenceDevices?.FirstOrDefault(history => history.Device == device);

    private static (string Severity, string Text, string? Remedy) Describe(NodeView node, FenceDeviceHistory? history) =>
        DeviceDistrust.Of(node.Name, history) is { } distrust ? ("warning", $": {distrust.Reason}", distrust.Remedy)
        : history is { SwitchedAt: { } at, DrilledAt: { } drill }
            ? ("ok", $" last switched it off at {at:u}, and a new boot followed{(drill == at ? "" : $"; last drill: {drill:u}")}", null)
        : ("note", history?.SwitchedAt is { } fence
            ? $" last fenced it at {fence:u}, and a new boot followed, but no drill has shown that the device causes that"
            : " has never been seen to switch it with the present options", $"Run: quorate drill --fence {ShellWord.Of(node.Name)}");
}
