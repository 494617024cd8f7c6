using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Timing;
using Quorate.Model.Clones;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Waits while the scheduler moves the services off a node that is shutting down, and then lets the guard stop the rest.</summary>
internal sealed class HandOverWait(
    GuardClient guard, BootClock clock, LeaseKeeper lease, FirstLease firstLease, OperationStore store, ActorRegistry actors)
{
    /// <summary>The wait ends when no operation has arrived for this long, or for a quarter of the lease time if that is longer.</summary>
    private static readonly TimeSpan QuietMin = TimeSpan.FromSeconds(2);

    /// <summary>The same with an instance of a clone. If the guard stops it before the primary, it misses the last writes.</summary>
    private static readonly TimeSpan CloneQuietMin = TimeSpan.FromSeconds(10);

    private readonly ChangeSignal _progress = new();

    /// <summary>Call it when an operation was queued or has ended.</summary>
    public void NoteProgress() => _progress.Raise();

    /// <summary>The guard limits the time, by ending the incarnation.</summary>
    public async Task RunAsync(Incarnation incarnation, CancellationToken cancellation)
    {
        // A restarted executor does not know yet that its lease continues.
        await firstLease.WaitAsync(cancellation);
        for (Task progress = _progress.Next; !actors.MayRun.IsEmpty && lease.Current.IsValidAt(clock.Now); progress = _progress.Next)
        {
            TimeSpan least = actors.MayRun.Any(service => service.Type == CloneMember.CloneType) ? CloneQuietMin : QuietMin;
            TimeSpan quiet = lease.Current.Ttl / 4;
            bool isBusy = store.All.Any(taken => taken.IsBusy || IsArriving(taken) || taken.Order.AnnouncesStop);
            if (!await clock.WaitAsync(progress, isBusy ? Timeout.InfiniteTimeSpan : quiet > least ? quiet : least, cancellation))
            {
                break;
            }
        }

        int left = actors.MayRun.Length;
        guard.Leave(incarnation, left == 0 ? "all its services have left" : $"the remaining {left} services were not relocated");
    }

    /// <summary>True during a live migration to this node, whose end the next operation reports.</summary>
    private bool IsArriving(TakenOperation taken) =>
        taken.Order.Action == NodeAction.Receive && actors.Find(taken.Order.Service) is { MayRun: true };
}
