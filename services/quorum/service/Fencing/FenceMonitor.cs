using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Configuration;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>
/// Checks the fence devices of online nodes periodically, and after a node joins or the configuration changes. Every replica checks,
/// because any of them may have to fence and each has its own agents and network path. A failure only defers this replica.
/// </summary>
internal sealed class FenceMonitor(
    IDatabase database, ActiveConfiguration configuration, IFenceAgents agents, ReplicaView view, QuorateOptions options,
    FenceCheckRequests requests, FenceWaits waits, StatusReports statuses, TimeProvider time, ILogger<FenceMonitor> logger)
    : BackgroundService
{
    private const int ParallelDevicesMax = 4;
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<(NodeName Node, string Device), Finding> _findings = new();
    private FenceDeviceWarning[] _storedWaits = [];
    private (string Subject, long At)? _lastCheck;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(time) { PausesFirst = true }.RunAsync(CheckIfDueAsync, PauseAsync, stoppingToken);

    private async Task PauseAsync(CancellationToken cancellation)
    {
        await view.FirstLook.WaitAsync(cancellation);
        await Task.Delay(PollInterval, time, cancellation);
    }

    private async Task CheckIfDueAsync(CancellationToken cancellation)
    {
        TimeSpan interval = TimeSpan.FromSeconds(options.FenceMonitorIntervalSeconds);
        ClusterConfiguration current = configuration.Current;
        ClusterNode[] nodes = interval == TimeSpan.Zero ? [] : [.. current.Nodes.Where(node => node.HasFenceDevice)];
        string subject = $"{current.Digest} {string.Join(' ', nodes.Select(node => OnlineIncarnation(node.Name)))}";
        List<string> requested = requests.Take();
        if (requested.Count > 0 || _lastCheck is not { } before || before.Subject != subject
            || (nodes.Length > 0 && time.GetElapsedTime(before.At) >= interval))
        {
            view.PowerFencing = await ClassifyAsync(current, cancellation);
            await requests.RespondAsync(requested, await CheckAllAsync(nodes, cancellation), cancellation);
            await StoreAsync(cancellation);
            _lastCheck = (subject, time.GetTimestamp());
        }
        else if (!waits.Warnings.SequenceEqual(_storedWaits))
        {
            await StoreAsync(cancellation);
        }
    }

    private async Task<PowerFencing> ClassifyAsync(ClusterConfiguration current, CancellationToken cancellation)
    {
        Dictionary<NodeName, bool?> nodes = [];
        foreach (ClusterNode node in current.Nodes)
        {
            nodes[node.Name] = RideThrough.CutsPower(await agents.MethodsOfAsync(node with { KeepsOnLeaseLoss = true }, cancellation));
        }

        return new(current.Digest, nodes.ToImmutableDictionary());
    }

    private Incarnation? OnlineIncarnation(NodeName node) => view.Membership is { IsQuorate: true } membership
        ? membership.Nodes.FirstOrDefault(member => member.Name == node && member.State == NodeState.Online)?.Incarnation
        : null;

    private async Task<ConcurrentQueue<FenceDeviceStatus>> CheckAllAsync(ClusterNode[] nodes, CancellationToken cancellation)
    {
        ConcurrentQueue<FenceDeviceStatus> results = new();
        ConcurrentDictionary<(NodeName, string), bool?> areOff = new();
        List<(ClusterNode Node, Incarnation? Online, ImmutableArray<FenceMethod> Methods)> targets = [];
        List<Use> uses = [];
        foreach (ClusterNode node in nodes)
        {
            targets.Add((node, OnlineIncarnation(node.Name), await agents.MethodsOfAsync(node, cancellation)));
            IEnumerable<FenceDevice> classified = targets[^1].Methods.SelectMany(method => method.Devices);
            uses.AddRange(node.FenceMethods.SelectMany(method => method.Devices).Zip(classified, (a, b) => new Use(node.Name, a, b)));
        }

        foreach ((NodeName, string) removed in _findings.Keys.Except(uses.Select(use => (use.Node, use.Device.Name))))
        {
            _findings.TryRemove(removed, out _);
        }

        // Many devices accept one session at a time: their ports are checked in sequence, and not while the device may be fencing.
        ParallelOptions parallel = new() { MaxDegreeOfParallelism = ParallelDevicesMax, CancellationToken = cancellation };
        await Parallel.ForEachAsync(uses.GroupBy(use => use.Device.Name), parallel, async (device, token) =>
        {
            foreach (IGrouping<NodeName, Use> ports in device.GroupBy(use => use.Node))
            {
                bool MayCheck() => OnlineIncarnation(ports.Key) is not null && !device.Any(use => view.Fencing.Nodes.Contains(use.Node));
                Finding? finding = MayCheck() ? await CheckAsync(ports, token) : null;
                if (finding is { IsUp: false })
                {
                    // Another replica may have held the session, or the node may be unfencing.
                    await Task.Delay(PollInterval * (1 + Random.Shared.NextDouble()), time, token);
                    finding = MayCheck() ? await CheckAsync(ports, token) : null;
                }

                if (finding is not null)
                {
                    areOff[(ports.Key, device.Key)] = finding.IsUp == true ? false : finding.IsOff ? true : null;
                    results.Enqueue(new() { Node = ports.Key, Device = device.Key, IsUp = finding.IsUp, Reason = finding.Warning });
                }

                if (finding is not null && MayCheck() && Record(ports.Key, device.Key, finding))
                {
                    await StoreAsync(token);
                }
            }
        });
        foreach ((ClusterNode node, Incarnation? online, ImmutableArray<FenceMethod> methods) in targets)
        {
            await (online is not { } incarnation ? Task.CompletedTask
                : statuses.StoreAsync(node, incarnation, methods, name => areOff.GetValueOrDefault((node.Name, name)), cancellation));
        }

        return results;
    }

    private async Task<Finding> CheckAsync(IEnumerable<Use> ports, CancellationToken cancellation)
    {
        Finding finding = new(null, null);
        List<string> offPorts = [];
        foreach ((NodeName node, FenceDevice configured, FenceDevice device) in ports)
        {
            if (device.Conflict is { } shared)
            {
                return new Finding(false, shared);
            }

            foreach (FenceAction action in FenceCheck.ActionsOf(device))
            {
                (FenceOutcome outcome, string detail) = await agents.RunAsync(node, device, action, cancellation);
                cancellation.ThrowIfCancellationRequested();
                if (FenceCheck.FailureOf(device, action, outcome, detail) is { } failure)
                {
                    if (!FenceCheck.ReportsOff(outcome, detail))
                    {
                        return new Finding(false, failure);
                    }

                    offPorts.Add(failure);
                }

                finding = finding with { IsUp = true };
            }

            finding = finding with { Warning = finding.Warning ?? FenceCheck.AssumptionAbout(configured, device) };
        }

        return offPorts is [var first, ..] ? new Finding(false, first, IsOff: offPorts.Count == ports.Count()) : finding;
    }

    /// <returns>True if the warning changed. Digits are ignored, because agents print timestamps.</returns>
    private bool Record(NodeName node, string device, Finding finding)
    {
        string? before = _findings.GetValueOrDefault((node, device))?.Warning;
        bool isChanged = !FenceText.IsSameFailure(before, finding.Warning);
        _findings[(node, device)] = isChanged ? finding : finding with { Warning = before };
        if (isChanged && finding.Warning is { } warning)
        {
            logger.FenceDeviceCheckFailed(device, node.Value, warning);
        }
        else if (isChanged)
        {
            logger.FenceDeviceRecovered(device, node.Value);
        }

        return isChanged;
    }

    private async Task StoreAsync(CancellationToken cancellation)
    {
        view.FailingFenceChecks =
            FenceDeferral.FailingNodes(configuration.Current, _findings.Where(pair => pair.Value.IsUp == false).Select(pair => pair.Key));
        try
        {
            FenceDeviceWarning[] waiting = [.. waits.Warnings];
            await using DbConnection connection = await database.OpenAsync(cancellation);
            await new FenceWarningStore(connection, null).WriteAsync(options.Replica, _findings
                .Select(pair => new FenceDeviceWarning
                {
                    Node = pair.Key.Node,
                    Device = pair.Key.Device,
                    Replica = options.Replica,
                    Text = pair.Value.Warning ?? "",
                })
                .Where(warning => warning.Text.Length > 0)
                .OrderBy(warning => warning.Node).ThenBy(warning => warning.Device, StringComparer.Ordinal).Concat(waiting));
            _storedWaits = waiting;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            OutageLog.UnlessReported(logger, failure).FenceWarningsNotStored(failure.Message);
        }
    }

    private sealed record Use(NodeName Node, FenceDevice Configured, FenceDevice Device);

    /// <summary>The result of a check. <c>IsUp</c> is null if the agent offers no check.</summary>
    private sealed record Finding(bool? IsUp, string? Warning, bool IsOff = false);
}
