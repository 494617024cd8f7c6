using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Standbys;
using static Quorate.Scheduler.Core.Findings.Severity;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Decides whether a failover would work. A check that could not be made is a warning, never a pass.</summary>
public static class Doctor
{
    private const int NamesMax = 3;

    /// <summary>All findings, the most severe first.</summary>
    /// <param name="configuration">The active configuration.</param>
    /// <param name="cluster">The status, with its warnings.</param>
    /// <param name="nodes">The online nodes.</param>
    /// <param name="devices">The result of checking the fence devices; null if there is none.</param>
    public static DoctorView Examine(
        ClusterConfiguration configuration, ClusterView cluster, IReadOnlyList<NodeEvidence> nodes,
        IReadOnlyList<FenceDeviceStatus>? devices) => Summarize(ClusterFindings.Of(
            configuration, cluster with { Nodes = [.. cluster.Nodes.Select(node => FenceFindings.AfterCheck(node, devices))] },
            OfEvidence(configuration, cluster, nodes, devices)));

    /// <summary>The findings that need an <see cref="Examination"/>.</summary>
    internal static IEnumerable<FindingView> OfEvidence(
        ClusterConfiguration configuration, ClusterView cluster, IReadOnlyList<NodeEvidence> nodes,
        IReadOnlyList<FenceDeviceStatus>? devices) => StrayFindings.Of(cluster, nodes)
            .Concat(nodes.SelectMany(StarterFindings.Of))
            .Concat(nodes.SelectMany(node => OfNode(configuration, cluster, nodes, node, devices)))
            .Concat(new StandbyExamination(configuration, cluster, nodes).Findings())
            .Concat(OutageFindings.Of(configuration, nodes))
            .Concat(NetworkFindings.Of(cluster, nodes))
            .Select(finding => finding with { Code = finding.Code ?? finding.Check, Subject = finding.Subject ?? finding.Node?.Value });

    private static IEnumerable<FindingView> OfNode(
        ClusterConfiguration configuration, ClusterView cluster, IReadOnlyList<NodeEvidence> nodes, NodeEvidence node,
        IReadOnlyList<FenceDeviceStatus>? devices)
    {
        NodeName name = node.Node.Name;
        Finding[] fencing = configuration.FindNode(name) is { HasFenceDevice: true } configured
            ? [.. OfDevices(configured, devices)]
            : [OfSelfFencing(
                node, isOnlyOne: configuration.Nodes.Length > 2 && configuration.Nodes.Count(one => !one.HasFenceDevice) == 1)];
        bool lacksTrust = configuration.FindNode(name)?.FenceMethods is [_, ..] methods && methods.All(method => method.Devices.Any(
            device => FenceFindings.IsDistrusted(FenceFindings.AfterCheck(node.Node, devices), device.Name)
                || (devices ?? []).Any(status => (status.Node, status.Device, status.IsUp) == (name, device.Name, false))));
        IEnumerable<Finding> loss = ControlPlaneLoss.Of(name, cluster) is var (effect, remedy)
            ? [new Finding(Warning, $"If {name} fails, {effect}.", remedy)]
            : OfLoss(configuration, node, nodes, lacksTrust || fencing.Any(found => found.PreventsFencing));
        return
        [
            .. Label("installation", OfInstallation(node), name),
            .. Label("fencing", fencing, name),
            .. Label(Examination.NodeLoss, cluster.IsQuorate ? loss : [], name),
        ];
    }

    private static IEnumerable<Finding> OfInstallation(NodeEvidence node)
    {
        NodeName name = node.Node.Name;
        if (node.Inspection is not { Incomplete: null })
        {
            string reason = node.Inspection?.Incomplete ?? "the node did not respond";
            yield return new(Warning, $"Cannot check the software on {name}: {reason}.", "Check the node's log, then repeat.");
        }
        else if (node.Inspection.DeferredResources is > 0 and int count)
        {
            yield return new(Note, $"{name} is still checking {count} resource(s) for the first time.", "Repeat in a minute.");
        }
        else if (node.Inspection.Problems is null or [])
        {
            yield return new(Ok, $"{name} has the agents, programs and scripts of its services.");
        }

        foreach (IGrouping<string, InstallationProblem> same in (node.Inspection?.Problems ?? [])
            .OrderBy(problem => problem.Service).ThenBy(problem => problem.Resource, StringComparer.Ordinal).GroupBy(one => one.Reason))
        {
            HashSet<ServiceName> services = [.. same.Select(problem => problem.Service)];
            bool isCertain = same.First().IsCertain;
            ServiceName? only = services.Count == 1 ? services.First() : null;
            yield return same.First().IsLocalData ? new(Warning, $"{Names(services)} on {name}: {same.Key}.", Service: only) : new(
                Warning,
                $"{Names(services)} {(isCertain ? "cannot" : "may not")} start on {name}: "
                + $"{same.First().Resource}: {same.Key.TrimEnd('.')}.",
                isCertain ? $"Fix that on {name}, or exclude the node with a restricted failover domain." : "Check its attributes.",
                only);
        }
    }

    private static Finding OfSelfFencing(NodeEvidence node, bool isOnlyOne) => node.Inspection switch
    {
        null => new(Warning, $"{node.Node.Name} has no fence device, and its self-fencing is unknown.", "Add a fence device."),
        { IsSelfFencing: false } => new(
            Warning, $"{node.Node.Name} has no fence device and does not fence itself, so a takeover waits for an operator.",
            "Add a fence device or a hardware watchdog.") { PreventsFencing = true },
        { HasWatchdog: false } when isOnlyOne => new(
            Warning, $"{node.Node.Name} is the only node without a fence device, as after it was removed and joined again.",
            "Add its fence device, and check the failover domains. quorate config history has the earlier versions."),
        { HasWatchdog: false } => new(
            Note, $"{node.Node.Name} fences itself in software, which can fail if the machine hangs.",
            "Add a fence device or a hardware watchdog."),
        _ => new(Ok, $"{node.Node.Name} fences itself with a watchdog."),
    };

    private static IEnumerable<Finding> OfDevices(ClusterNode node, IReadOnlyList<FenceDeviceStatus>? devices)
    {
        FenceDeviceStatus? StatusOf(string device) => devices?.FirstOrDefault(known => known.Node == node.Name && known.Device == device);

        bool hasMethod = node.FenceMethods.Any(method => method.Devices.All(device => StatusOf(device.Name)?.IsUp != false));
        foreach (string device in node.FenceMethods.SelectMany(method => method.Devices).Select(device => device.Name).Distinct())
        {
            string subject = $"Fence device {device} of {node.Name}";
            yield return StatusOf(device) switch
            {
                { IsUp: true } => new(Ok, $"{subject} responds."),
                { IsUp: false } down => new(Warning, $"{subject}: {down.Reason}.", Device: device) { PreventsFencing = !hasMethod },
                { IsUp: null } => new(Note, $"{subject} has no status action.", "Test it by fencing the drained node."),
                null when devices is null =>
                    new(Warning, $"{subject} was not checked in time.", "Check the device and the logs of the quorum replicas."),
                null => new(Warning, $"{subject} was not checked.", "Checks need quorum, an idle device and FenceMonitorIntervalSeconds."),
            };
        }
    }

    private static IEnumerable<Finding> OfLoss(
        ClusterConfiguration configuration, NodeEvidence node, IReadOnlyList<NodeEvidence> nodes, bool lacksFencing)
    {
        string prefix = $"If {node.Node.Name} fails,";
        string simulate = $"Run: quorate simulate --down {ShellWord.Of(node.Node.Name)}";
        if (node.Loss is not { IsQuorate: true } loss)
        {
            return node.Loss is null
                ? [new(Warning, $"The loss of {node.Node.Name} could not be simulated.", simulate)]
                : [new(Warning, $"{prefix} quorum is lost and all services stop.", "Bring more nodes online, or add a tie-breaker.")];
        }

        HashSet<(NodeName, ServiceName)> missing =
        [
            .. from other in nodes
               from problem in other.Inspection?.Problems ?? []
               where problem.IsCertain
               select (other.Node.Name, problem.Service),
        ];
        // A service that is stopping, and would start nowhere, does not stop because of the loss.
        SimulatedServiceView[] affected =
        [
            .. loss.Services.Where(service => service is { Owner: { } owner }
                and not { State: ServiceState.Stopping or ServiceState.Recoverable, Node: null }
                && (owner == node.Node.Name || service.Node != owner) && !IsSpareInstance(configuration, service, loss, node.Node.Name)),
        ];
        Finding[] stranded =
        [
            .. from service in affected
               let reason = service.Node is null || service.Node == node.Node.Name ? service.Reason
                   : missing.Contains((service.Node.GetValueOrDefault(), service.Name)) && service.Nodes.All(
                       score => score.Score == "illegal" || score.Objection is not null || missing.Contains((score.Node, service.Name)))
                       ? "no other eligible node has the software"
                       : null
               where reason is not null
               group service.Name by reason into same
               select new Finding(
                   Warning, $"{prefix} {Names([.. same])} cannot run: {same.Key}.", simulate, same.Count() == 1 ? same.First() : null),
        ];
        string targets = string.Join(", ", affected.Select(service => service.Node).Distinct().Order());
        return stranded.Length > 0 ? stranded
            : affected.Length == 0 ? [new(Ok, $"{prefix} quorum holds and no service moves.")]
            : lacksFencing ? [new(Warning, $"{prefix} its services wait for fencing.", "Repair the node's fencing.")]
            : [new Finding(Ok, $"{prefix} {Names([.. affected.Select(service => service.Name)])} would move to {targets}.")];
    }

    /// <summary>True for a clone's instance on the lost node, if another instance would go on running.</summary>
    private static bool IsSpareInstance(
        ClusterConfiguration configuration, SimulatedServiceView service, SimulationView loss, NodeName lost) =>
        configuration.FindService(service.Name)?.InClone is { } clone && clone.Node == lost
        && loss.Services.Any(other => other.Node is { } node && node != lost && other.Name == CloneMember.InstanceOf(clone.Name, node));

    internal static string Names(HashSet<ServiceName> services) =>
        string.Join(", ", services.Order().Take(NamesMax)) + (services.Count > NamesMax ? $" and {services.Count - NamesMax} more" : "");

    private static IEnumerable<FindingView> Label(string check, IEnumerable<Finding> findings, NodeName node) =>
        findings.Select(finding => new FindingView
        {
            Severity = finding.Severity,
            Check = check,
            Code = finding.Device is null ? null : "fence-device",
            Subject = finding.Device,
            Node = node,
            Service = finding.Service,
            Text = finding.Text,
            Remedy = finding.Remedy,
        });

    private sealed record Finding(string Severity, string Text, string? Remedy = null, ServiceName? Service = null, string? Device = null)
    {
        public bool PreventsFencing { get; init; }
    }
}
