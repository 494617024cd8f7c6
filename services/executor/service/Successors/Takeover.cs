using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Successors;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Successors;

/// <summary>Waits at the quorum replicas for the end of a silent owner, and then takes its prepared starts (rule S18).</summary>
internal sealed class Takeover(
    SessionParts parts, GuardReport.Hello greeting, SuccessorList list, LeaseKeeper lease, HeartbeatLoop heartbeats,
    OperationIntake operations)
{
    private readonly Lock _gate = new();

    /// <summary>When a replica last named each node as silent.</summary>
    private readonly Dictionary<NodeName, long> _silentAt = [];

    /// <summary>The ended owners, each with the last heartbeat that was sent before this executor learned of the end.</summary>
    private readonly Dictionary<Incarnation, (EndedIncarnation End, long Sequence)> _ended = [];

    private readonly Dictionary<Incarnation, Task> _asking = [];
    private readonly ChangeSignal _changed = new();

    /// <summary>Call it after the lease has taken the response.</summary>
    public void Note(HeartbeatAnswer answer)
    {
        lock (_gate)
        {
            foreach (NodeName node in answer.SilentNodes ?? [])
            {
                _silentAt[node] = parts.Clock.Now;
            }

            if (_ended.Count > 0 || (answer.SilentNodes is { } silent && list.All.Any(start => silent.Contains(start.Owner))))
            {
                _changed.Raise();
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                Task changed = _changed.Next;
                EndedIncarnation[] owners =
                    [.. list.All.Select(start => new EndedIncarnation(start.Owner, start.OwnerIncarnation)).Distinct()];
                foreach ((EndedIncarnation end, long sequence) in Review(owners, cancellation))
                {
                    TakeIfPermitted(end, sequence);
                }

                await changed.WaitAsync(cancellation);
            }
        }
        finally
        {
            await Task.WhenAll(_asking.Values).SettleAsync();
        }
    }

    /// <summary>Asks for the silent owners, and returns those that have ended.</summary>
    private (EndedIncarnation End, long Sequence)[] Review(EndedIncarnation[] owners, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _ended.Keys.Except(owners.Select(owner => owner.Incarnation)).ToList().ForEach(done => _ended.Remove(done));
            _asking.Where(ask => ask.Value.IsCompleted).ToList().ForEach(ask => _asking.Remove(ask.Key));
            foreach (EndedIncarnation owner in owners.Where(owner => IsAwaited(owner) && !_asking.ContainsKey(owner.Incarnation)))
            {
                _asking[owner.Incarnation] = Background.RunAsync(() => AskAsync(owner, cancellation));
            }

            heartbeats.IsUrgent = _ended.Count > 0;
            return [.. _ended.Values];
        }
    }

    private bool IsAwaited(EndedIncarnation owner) => !_ended.ContainsKey(owner.Incarnation)
        && _silentAt.TryGetValue(owner.Node, out long at) && parts.Clock.Now - at < lease.Current.Ttl.TotalMilliseconds / 2;

    /// <summary>A replica holds a request for half a ttl. One that refuses it at once is not asked in a tight loop.</summary>
    private async Task AskAsync(EndedIncarnation owner, CancellationToken cancellation)
    {
        TimeSpan timeout = lease.Current.Ttl / 2;
        do
        {
            Task pause = parts.Clock.DelayAsync(timeout / 4, cancellation);
            await parts.Quorum.AwaitEndAsync(owner, timeout, ends => NoteEnds(owner, ends), cancellation);
            await pause;
        }
        while (IsStillAwaited());

        bool IsStillAwaited()
        {
            lock (_gate)
            {
                return IsAwaited(owner) && list.All.Any(start => start.OwnerIncarnation == owner.Incarnation);
            }
        }
    }

    private void NoteEnds(EndedIncarnation owner, IReadOnlyList<EndedIncarnation> ends)
    {
        lock (_gate)
        {
            if (ends.FirstOrDefault(end => end?.Node == owner.Node && end.Incarnation == owner.Incarnation) is { } found
                && _ended.TryAdd(owner.Incarnation, (found, lease.Current.Sent.Keys.LastOrDefault())))
            {
                heartbeats.IsUrgent = true;
                heartbeats.Hurry();
            }
        }
    }

    /// <summary>What is not taken now is tried again with the next response, until the scheduler withdraws or orders it.</summary>
    private void TakeIfPermitted(EndedIncarnation end, long sequence)
    {
        if (PreparedStarts.MayTake(end, sequence, lease.Current, parts.Clock.Now) && !heartbeats.IsHandingOver
            && lease.OnLoss is not ({ Applied: OnLeaseLoss.Maintenance } or { Order.OnLeaseLoss: OnLeaseLoss.Maintenance })
            && parts.Health.Problems?.Any(problem => problem.BlocksStarts) != true)
        {
            list.TakeAll(end.Incarnation, start => operations.Take(PreparedStarts.OrderOf(start, greeting.Node, greeting.Incarnation)));
        }
    }
}
