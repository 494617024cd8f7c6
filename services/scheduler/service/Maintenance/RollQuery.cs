using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Maintenance;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Shows the roll, and plans a new one.</summary>
internal sealed class RollQuery(UnitOfWorkFactory units, IDatabase database, ReadinessQuery readiness)
{
    public async Task<RollView> ReadAsync(bool showsCommand, CancellationToken ct) =>
        (await units.Create().RunAsync((work, token) => RollStore.ReadAsync(work, locks: false, token), ct)).View(showsCommand);

    /// <summary>The order of the nodes, and what would stop the roll at any of them.</summary>
    public async Task<RollView> PlanAsync(ClusterView cluster, IReadOnlyList<NodeName>? chosen, CancellationToken ct)
    {
        IReadOnlyList<NodeName> nodes = chosen ?? RollPlan.Order(cluster, await FindPrimaryAsync(ct));
        List<string> obstacles = [.. RollPlan.Obstacles(cluster, nodes)];
        if (await ReadAsync(showsCommand: false, ct) is { State: "running" or "paused" } other)
        {
            obstacles.Add($"Another roll is {other.State}.");
        }

        foreach (NodeName node in nodes)
        {
            NodeReadiness ready = await readiness.ReadAsync(cluster, node, allowsRestart: false, ct);
            obstacles.AddRange(ready.Obstacles);
            obstacles.AddRange(ready.Cautions.Select(caution => $"{caution} Leave it out with --nodes, and work on it by hand."));
        }

        return new()
        {
            State = "planned",
            Reason = string.Join('\n', obstacles.Distinct()),
            Nodes = [.. nodes.Select(node => new RollNodeView { Name = node, Step = RollStep.Waiting })],
            Notes = [.. RollPlan.Notes(cluster, nodes)],
        };
    }

    /// <summary>Of several hosts, the driver connects to the primary, and names it as <c>tcp://HOST:PORT</c>.</summary>
    private async Task<string?> FindPrimaryAsync(CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        return Uri.TryCreate(connection.DataSource, UriKind.Absolute, out Uri? address) ? address.Host : null;
    }
}
