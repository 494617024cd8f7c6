using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Switches on what this replica had switched off before it restarted, because the database may wait for that machine.</summary>
internal sealed class PowerDebts(IPowerDebtFile file, IFenceAgents agents, ReplicaView view, TimeProvider time, ILogger<PowerDebts> logger)
    : BackgroundService
{
    /// <summary>If the cluster works by then, the fence resumes from its row in the database.</summary>
    private static readonly TimeSpan ClusterWait = TimeSpan.FromSeconds(30);

    private ImmutableList<PowerDebt> _debts = file.Read();

    /// <summary>Call before a device is switched off, and again if the result changes the <see cref="OwedPower"/>.</summary>
    public Task SetAsync(NodeName node, FenceDevice device, bool isOwed) => ChangeAsync(debts =>
    {
        PowerDebt debt = new(node.Value, device.Name, device.Agent, device.Options);
        return isOwed ? debts.RemoveAll(debt.IsSameOutlet).Add(debt) : debts.RemoveAll(debt.IsSameOutlet);
    });

    /// <summary>Call when the node is on again, or the database has stored the end of this replica's work on it.</summary>
    public Task ForgetAsync(NodeName node) => ChangeAsync(debts => debts.RemoveAll(debt => debt.Node == node.Value));

    public async Task RunAsync(CancellationToken cancellation)
    {
        ImmutableList<PowerDebt> inherited = _debts;
        if (inherited.IsEmpty)
        {
            return;
        }

        await Task.Delay(ClusterWait, time, cancellation);
        foreach (PowerDebt debt in inherited.Intersect(_debts))
        {
            // The row of a node that is already fenced may know nothing of a power-off by vote.
            bool isResumed = view.Membership is { IsQuorate: true } membership
                && !membership.Nodes.Any(node => node.Name.Value == debt.Node && node.State == NodeState.Fenced);

            // A forced start deletes the file, because the operator wants those machines to stay off.
            PowerRestoration restoration = new() { IsResumed = isResumed, IsKeptOff = !file.Read().Exists(debt.IsSameOutlet) };
            if (restoration.Decide() == PowerAction.SwitchOn)
            {
                await SwitchOnAsync(debt, cancellation);
            }
        }

        await ChangeAsync(debts => debts.RemoveRange(inherited));
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    private async Task SwitchOnAsync(PowerDebt debt, CancellationToken cancellation)
    {
        logger.SwitchingOnAfterRestart(debt.Node);
        FenceRound round = new(agents, new(debt.Node), [new("-", [new(debt.Device, debt.Agent, StaysOff: false, debt.Options)])], time)
        {
            Replica = "", Incarnation = default, Log = text => logger.FenceAgentEnded(debt.Node, text),
        };
        if (await round.SwitchOnAsync([new(0, 0, debt.Device)], cancellation) is { } failure)
        {
            logger.NodeStaysOff(debt.Node, failure);
        }
    }

    private Task ChangeAsync(Func<ImmutableList<PowerDebt>, ImmutableList<PowerDebt>> change) =>
        ImmutableInterlocked.Update(ref _debts, change) ? file.WriteAsync(() => _debts) : Task.CompletedTask;
}
