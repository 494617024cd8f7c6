using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting.Timing;
using Quorate.Model.Clones;

namespace Quorate.Executor.Service.Sessions;

/// <remarks>
/// How a node that was told to stop gives away what it runs: it says so with its heartbeats, and the scheduler moves one service after the other, as from a
/// drained node. What nobody moves is stopped as it leaves.
/// </remarks>
internal sealed partial class ExecutorSession
{
    /// <summary>Nobody will move what is left when no order came for so long, or for a quarter of a lease where that is longer.</summary>
    private static readonly TimeSpan QuietMin = TimeSpan.FromSeconds(2);

    /// <summary>The same with an instance of a clone. If the guard stops it before the primary, it misses the last writes.</summary>
    private static readonly TimeSpan CloneQuietMin = TimeSpan.FromSeconds(10);

    /// <summary>An order came, or one is done.</summary>
    private readonly ChangeSignal _worked = new();

    /// <summary>Has the services move to other nodes, and the guard leave after that. Returns at once; the guard knows how long it may take.</summary>
    public void HandOver()
    {
        _heartbeats.HandOver();
        _running.Add(Background.RunAsync(async () =>
        {
            try
            {
                await UntilHandedOverAsync(_work.Token);
                int left = MayRun.Length;
                _parts.Guard.Leave(Incarnation, left == 0 ? "all its services have left"
                    : $"the remaining {left} services were not relocated");
            }
            catch (OperationCanceledException) when (_work.IsCancellationRequested)
            {
                // The guard ended it.
            }
        }));
    }

    private async Task UntilHandedOverAsync(CancellationToken cancellation)
    {
        // An executor that was just started anew has not heard yet that its lease goes on.
        await _firstLease.WaitAsync(cancellation);
        for (Task worked = _worked.Next; !MayRun.IsEmpty && _lease.Current.IsValidAt(_parts.Clock.Now); worked = _worked.Next)
        {
            TimeSpan quiet = _lease.Current.Ttl / 4;
            quiet = quiet < CloneQuietMin && MayRun.Any(service => service.Type == CloneMember.CloneType) ? CloneQuietMin : quiet;
            bool isBusy = _store.All.Any(taken => taken.IsBusy || IsArriving(taken) || taken.Order.AnnouncesStop);
            if (!await _parts.Clock.WaitAsync(worked, isBusy ? Timeout.InfiniteTimeSpan : quiet > QuietMin ? quiet : QuietMin, cancellation))
            {
                return;
            }
        }
    }

    /// <summary>True for what comes from another node while it runs: that one is at work on it, and the next order says that it is here.</summary>
    private bool IsArriving(TakenOperation taken) =>
        taken.Order.Action == NodeAction.Receive && _actors.GetValueOrDefault(taken.Order.Service) is { MayRun: true };
}
