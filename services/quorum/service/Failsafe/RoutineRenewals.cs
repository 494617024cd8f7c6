using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Service.Configuration;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>Renews a lease from memory when a commit would change neither its row nor the response (rule S21).</summary>
internal sealed class RoutineRenewals(
    HeartbeatIntake intake, FailsafeKeeper keeper, ReplicaView view, ActiveConfiguration configuration, ReplicaTiming timing,
    TimeProvider time)
{
    /// <summary>The last grant that each node was sent over HTTP, with the newest sequence that was renewed since.</summary>
    private readonly ConcurrentDictionary<NodeName, HeartbeatAnswer> _told = new();

    /// <summary>Takes the response to a heartbeat over HTTP that was not renewed from memory.</summary>
    public void Note(NodeName node, HeartbeatAnswer? answer)
    {
        if (answer is { Verdict: HeartbeatVerdict.Granted })
        {
            _told[node] = answer;
        }
        else
        {
            _told.TryRemove(node, out _);
        }
    }

    /// <summary>The extension for a heartbeat over HTTP; null if it has to be stored.</summary>
    public HeartbeatAnswer? Renew(NodeHeartbeat heartbeat)
    {
        if (Find(heartbeat) is not var (row, told) || heartbeat.Sequence <= told.Sequence
            || keeper.Extend(heartbeat, isRoutine: true) is not { } extension)
        {
            return null;
        }

        _told.TryUpdate(heartbeat.Node, told with { Sequence = heartbeat.Sequence }, told);
        view.Renewals[row.Node] = (Fact.Silent(row), time.GetTimestamp());
        return extension with { ExtensionPermitsStart = true, Arbiter = ArbiterSight.Of(view.Arbiter).ToPoint() };
    }

    /// <summary>The response to a heartbeat that tests the bus. It extends nothing. Null if the heartbeat has to be stored.</summary>
    public HeartbeatAnswer? Echo(NodeHeartbeat heartbeat) => Find(heartbeat) is not var (_, told) ? null : new()
    {
        Node = heartbeat.Node, Incarnation = heartbeat.Incarnation, Sequence = heartbeat.Sequence, Verdict = HeartbeatVerdict.Extended,
        TtlMilliseconds = 0, Generation = told.Generation, IsQuorate = true, IsRoutine = true,
    };

    private (LeaseRow Row, HeartbeatAnswer Told)? Find(NodeHeartbeat heartbeat) =>
        heartbeat.IsRoutine && view.BeatFailure is null && view.Calm.HoldsAt(time.GetElapsedTime(keeper.Begun), timing.Current)
        && _told.TryGetValue(heartbeat.Node, out HeartbeatAnswer? told) && told.Incarnation == heartbeat.Incarnation
        && ExtendedStarts.ArePermitted(heartbeat.Node, configuration.Current, view.PowerFencing) == true
        && view.Rows.GetValueOrDefault(heartbeat.Node) is { } row && row.FailsafeReplicas.Ids.Contains(keeper.Id ?? "")
        && intake.Foresee(heartbeat, row) is { } next && SaysTheSame(told, next) ? (row, told) : null;

    private static bool SaysTheSame(HeartbeatAnswer told, HeartbeatAnswer next) =>
        told with { Sequence = next.Sequence, Arbiter = next.Arbiter, StoredFailsafeReplicas = next.StoredFailsafeReplicas } == next
        && told.Arbiter?.Era == next.Arbiter?.Era && (told.StoredFailsafeReplicas ?? []).SequenceEqual(next.StoredFailsafeReplicas ?? []);
}
