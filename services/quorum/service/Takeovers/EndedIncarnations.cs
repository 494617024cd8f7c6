using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Quorum.Service.Takeovers;

/// <summary>The ends that this replica knows of without the database, and the successors that wait for one (rule S19).</summary>
internal sealed class EndedIncarnations(SilenceWitness witness, ReplicaView view, ReplicaTiming timing, TimeProvider time)
{
    /// <summary>No signal announces the heartbeat of a later incarnation.</summary>
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Both have at most one entry for each node that has a lease.</summary>
    private readonly ConcurrentDictionary<NodeName, CompletedFence> _fences = new();
    private readonly ConcurrentDictionary<NodeName, (Incarnation Incarnation, TimeSpan At)> _awaited = new();

    /// <summary>Raised when a fence is added, and when a successor asks.</summary>
    public ChangeSignal Changed { get; } = new();

    /// <summary>The leases for whose end a successor has asked within the last ttl.</summary>
    public LeaseRow[] Awaited =>
    [
        .. view.Rows.Values.Where(row => !row.HasEnded && _awaited.TryGetValue(row.Node, out var asked)
            && asked.Incarnation == row.Incarnation && witness.Now - asked.At <= timing.Current.Ttl).OrderBy(row => row.Node),
    ];

    /// <summary>The voted fences that the last tick has not found in the database.</summary>
    public CompletedFence[] Unstored => [.. _fences.Values.Where(fence => fence.IsVoted && IsOpen(fence)).OrderBy(fence => fence.Node)];

    /// <summary>The last voted fence of each node.</summary>
    public CompletedFence[] Voted => [.. _fences.Values.Where(fence => fence.IsVoted).OrderBy(fence => fence.Node)];

    public bool HasDatabase => view.DatabaseAge(time, timing.Current.BeatGap) is not null;

    public CompletedFence? Find(NodeName node, Incarnation incarnation) =>
        _fences.GetValueOrDefault(node) is { } fence && fence.Incarnation == incarnation ? fence : null;

    /// <summary>The nodes from which this replica has missed a heartbeat; null for none.</summary>
    public NodeName[]? FindSilent() =>
        witness.Log.FindSilent(witness.Now) is [_, ..] silent ? [.. silent.Select(silence => silence.Node).Distinct()] : null;

    public void Add(CompletedFence fence)
    {
        if (fence.IsDiscarded)
        {
            _fences.TryRemove(fence.Node, out _);
        }
        else if (Find(fence.Node, fence.Incarnation) is { } known ? fence.Attempts.Count > known.Attempts.Count
            : IsOpen(fence) || !_fences.ContainsKey(fence.Node))
        {
            _fences[fence.Node] = fence;
            witness.Fences = [.. Unstored];
            if (fence.IsVoted || !_awaited.IsEmpty)
            {
                Changed.Raise();
            }
        }
    }

    /// <summary>The ends on which a successor may act. There are none while an operator forbids starts.</summary>
    /// <remarks>With a database, a node that has restarted is left to the planner, which may choose it again.</remarks>
    public EndedIncarnation[] List() => !view.FirstLook.IsCompleted || view.Arbiter is { IsLocked: true } or { IsMaintenance: true } ? [] :
    [
        .. _fences.Values.Select(fence => new EndedIncarnation(fence.Node, fence.Incarnation, IsOfPair: !fence.IsVoted)),
        .. from row in view.Rows.Values
           where !HasDatabase && view.Heartbeats.GetValueOrDefault(row.Node)?.ProvenEnded.Contains(row.Incarnation) == true
           select new EndedIncarnation(row.Node, row.Incarnation),
    ];

    /// <summary>Responds to a successor when the list has that incarnation, or after half a ttl.</summary>
    public async Task<EndedIncarnation[]> WaitAsync(EndedIncarnation wanted, CancellationToken cancellation)
    {
        TimeSpan began = witness.Now;
        if (wanted.Node.Value is not null && view.Rows.GetValueOrDefault(wanted.Node)?.Incarnation == wanted.Incarnation)
        {
            _awaited[wanted.Node] = (wanted.Incarnation, began);
            Changed.Raise();
        }

        while (true)
        {
            Task changed = Changed.Next;
            EndedIncarnation[] ended = List();
            if (ended.Any(end => end.Incarnation == wanted.Incarnation) || witness.Now - began >= timing.Current.BeatGap)
            {
                return ended;
            }

            await Task.WhenAny(changed, Task.Delay(RecheckInterval, time, cancellation));
            cancellation.ThrowIfCancellationRequested();
        }
    }

    private bool IsOpen(CompletedFence fence) =>
        view.Rows.GetValueOrDefault(fence.Node) is { HasEnded: false } row && row.Incarnation == fence.Incarnation;
}
