using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>A paused roll needs an operator, and may have left a node drained.</summary>
internal sealed class RollWarnings : IWarningSource
{
    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) =>
        await RollStore.ReadAsync(work, locks: false, ct) is not { IsPaused: true, Roll: { } roll } ? [] :
        [
            new()
            {
                Kind = "roll-paused",
                Subject = roll.Current()?.Name.Value,
                Text = $"The roll is paused: {roll.Reason.TrimEnd('.')}. "
                    + string.Concat(cluster.Nodes.Where(node => node.IsDrained && node.Name == roll.Current()?.Name)
                        .Select(node => $"{node.Name} stays drained, and takes over no service until you undrain it. "))
                    + "See quorate roll status, then run: quorate roll resume",
            },
        ];
}
