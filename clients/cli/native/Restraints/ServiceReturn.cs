using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Maintenance;

namespace Quorate.Cli.Restraints;

/// <summary>The part of <c>undrain --return</c> that brings back the services that the drain has moved.</summary>
internal sealed class ServiceReturn(ClusterApi api, NodeName node)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<ServiceName, CommandReply> _replies = [];

    public async Task<Outcome> RunAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        IReadOnlyList<ServiceName> moved = (await api.GetReadinessAsync(node, cancellation))?.Moved ?? [];
        ClusterView cluster = await ProgressLine.WhileAsync(MoveAsync(moved, timeout, cancellation), $"returning services to {node}");
        ServiceView[] wanted = [.. cluster.Services.IntersectBy(moved, one => one.Name).Where(one => one.Health != ServiceHealth.Off)];
        string[] open = [.. wanted.Where(service => service.Owner != node || !MoveWatch.Works(service)).Select(Describe)];
        return open.Length == 0 ? new(ExitCode.Done, [$"{wanted.Length} service(s) have returned to {node}"])
            : new(ExitCode.Refused, [$"{open.Length} of {wanted.Length} service(s) have not returned to {node}:", .. open]);
    }

    private string Describe(ServiceView service) =>
        _replies.GetValueOrDefault(service.Name) is { Result: not ResultCode.Success, Reasons: [_, ..] reasons }
            ? $"  {service.Name}: {string.Join("; ", reasons)}" : $"  {MoveWatch.Describe([service])}";

    private async Task<ClusterView> MoveAsync(IReadOnlyList<ServiceName> moved, TimeSpan timeout, CancellationToken cancellation)
    {
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(Interval, cancellation))
        {
            TimeSpan left = timeout - Stopwatch.GetElapsedTime(began);
            ClusterView cluster = await api.GetClusterAsync(left, cancellation);
            NodeView? target = cluster.Nodes.FirstOrDefault(known => known.Name == node);
            if (left <= TimeSpan.Zero || target is not { State: NodeState.Online })
            {
                return cluster;
            }

            if (target.IsDrained || DrainProgress.Unsettled(node, cluster, moved).Length > 0)
            {
                continue;
            }

            // After a failure on the node, no further service is put at risk.
            ServiceName[] next = DrainProgress.NextToReturn(node, cluster, moved, _replies.Keys);
            if (next.Length == 0 || cluster.Services.Any(one => _replies.ContainsKey(one.Name) && one.CheckResult == CheckResult.Failed))
            {
                return cluster;
            }

            CommandReply[] replies = await Task.WhenAll(next.Select(service => MoveAsync(service, left, cancellation)));
            foreach ((ServiceName service, CommandReply reply) in next.Zip(replies))
            {
                _replies[service] = reply;
            }
        }
    }

    /// <summary>A guest with child resources cannot migrate, and the drain has relocated it too.</summary>
    private async Task<CommandReply> MoveAsync(ServiceName service, TimeSpan wait, CancellationToken cancellation) =>
        service.Type == "vm" && await OrderAsync(service, "migrate", wait, cancellation) is { Result: not ResultCode.Invalid } migrated
            ? migrated : await OrderAsync(service, "relocate", wait, cancellation);

    private Task<CommandReply> OrderAsync(ServiceName service, string verb, TimeSpan wait, CancellationToken cancellation) =>
        api.OrderAsync(service, verb, new() { RequestId = Guid.NewGuid().ToString("N"), Node = node.Value }, wait, cancellation);
}
