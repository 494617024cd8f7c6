using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Loads what the decisions about a machine's absence and return need. Every interface asks here.</summary>
internal sealed class ReadinessQuery(StatusQuery status, Simulation simulation, UnitOfWorkFactory units, ConfigurationHolder configuration)
{
    public Task<ClusterView> StatusAsync(CancellationToken ct) => status.ReadAsync(ct);

    /// <param name="cluster">From <see cref="StatusAsync"/>.</param>
    /// <param name="name">A node.</param>
    /// <param name="allowsRestart">As in <see cref="DrainNode"/>.</param>
    /// <param name="ct">Cancels the reading.</param>
    public async Task<NodeReadiness> ReadAsync(ClusterView cluster, NodeName name, bool allowsRestart, CancellationToken ct)
    {
        (MembershipChanged? membership, DrainStore.Start? start, RollSaga roll) = await units.Create().RunAsync(
            async (work, token) => (
                await MembershipStore.NewestAsync(work, token), await DrainStore.ReadAsync(work, name, token),
                await RollStore.ReadAsync(work, locks: false, token)),
            ct);
        NodeView? node = cluster.Nodes.FirstOrDefault(known => known.Name == name);
        Absence? absence = membership is null ? null : new(cluster, membership, configuration.Current)
        {
            Rolled = roll.IsRunning && roll.Roll?.Current() is { } turn && turn.Name != name ? turn.Name : default(NodeName?),
        };
        return new()
        {
            Obstacles = [.. absence?.Obstacles(name) ?? [], .. await StrandedAsync(cluster, node, allowsRestart, ct)],
            Cautions = [.. absence?.Cautions(name) ?? []],
            Missing = node is null ? [$"{name} is not in the configuration"] : [.. MachineReturn.Missing(node, cluster)],
            ObstaclesOfOthers =
                [.. cluster.Nodes.Where(other => other.Name != name).SelectMany(other => absence?.Obstacles(other.Name) ?? [])],
            Moved = start?.Services ?? [],
            HasRestarted = node is not { IsDrained: true } || (node.Boot ?? node.Incarnation?.Value) != start?.Boot,
        };
    }

    private async Task<string[]> StrandedAsync(ClusterView cluster, NodeView? node, bool allowsRestart, CancellationToken ct)
    {
        // Another drain of a drained node stops nothing more.
        if (node is not { State: NodeState.Online, IsDrained: false } || !cluster.IsQuorate)
        {
            return [];
        }

        SimulationRequest request = new(null, null, null, null, null)
        {
            ChangeMembership = membership => membership with
            {
                Nodes = [.. membership.Nodes.Select(member => member.Name == node.Name ? member with { IsDrained = true } : member)],
            },
        };
        return (await simulation.RunAsync(request, ct)).View is { } drain
            ? StrandedServices.Of(node.Name, cluster, drain, allowsRestart) : [];
    }
}
