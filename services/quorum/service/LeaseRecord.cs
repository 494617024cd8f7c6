using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Json;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>A row of <c>quorum_lease</c> as Dapper reads it.</summary>
internal sealed class LeaseRecord
{
    public const string Columns =
        "quorum_lease.node, quorum_lease.incarnation, quorum_lease.state, quorum_lease.sequence, quorum_lease.granted_sequence, quorum_lease.granted_in, "
        + "quorum_lease.failsafe_replicas, quorum_lease.ride_through_milliseconds, quorum_lease.ride_through_sequence, "
        + "quorum_lease.ttl_milliseconds, quorum_lease.stop_deadline_milliseconds, quorum_lease.watchdog_milliseconds, quorum_lease.is_self_fencing, "
        + "quorum_lease.on_lease_loss, quorum_lease.is_on_lease_loss_applied, quorum_lease.is_handing_over, quorum_lease.since, quorum_lease.reason, "
        + "quorum_lease.problems, quorum_lease.can_search, quorum_lease.is_adopting, quorum_lease.boot";

    public NodeName Node { get; set; }

    public Incarnation Incarnation { get; set; }

    public string State { get; set; } = "";

    public long Sequence { get; set; }

    public long GrantedSequence { get; set; }

    public long GrantedIn { get; set; }

    public string FailsafeReplicas { get; set; } = "";

    public long TtlMilliseconds { get; set; }

    public long StopDeadlineMilliseconds { get; set; }

    public long WatchdogMilliseconds { get; set; }

    public long RideThroughMilliseconds { get; set; }

    public long RideThroughSequence { get; set; }

    public long IsSelfFencing { get; set; }

    public string OnLeaseLoss { get; set; } = "";

    public long IsOnLeaseLossApplied { get; set; }

    public long IsHandingOver { get; set; }

    public long CanSearch { get; set; }

    public long IsAdopting { get; set; }

    public string? Boot { get; set; }

    public DateTimeOffset Since { get; set; }

    public string Reason { get; set; } = "";

    public string Problems { get; set; } = "";

    /// <summary>Problems as the column holds them.</summary>
    public static string TextOf(IReadOnlyList<NodeProblem>? problems) =>
        problems is null ? "" : JsonSerializer.Serialize([.. problems], ContractJson.Default.NodeProblemArray);

    public LeaseRow ToRow() => new()
    {
        Node = Node,
        Incarnation = Incarnation,
        State = Enum.Parse<LeaseState>(State, ignoreCase: true),
        Sequence = Sequence,
        GrantedSequence = GrantedSequence,
        GrantedIn = GrantedIn,
        FailsafeReplicas = ReplicaSet.Parse(FailsafeReplicas),
        Ttl = TimeSpan.FromMilliseconds(TtlMilliseconds),
        StopDeadline = TimeSpan.FromMilliseconds(StopDeadlineMilliseconds),
        Watchdog = TimeSpan.FromMilliseconds(WatchdogMilliseconds),
        RideThrough =
            RideThroughMilliseconds > 0 && RideThroughSequence == Sequence ? TimeSpan.FromMilliseconds(RideThroughMilliseconds) : null,
        IsSelfFencing = IsSelfFencing != 0,
        OnLeaseLoss = Enum.Parse<OnLeaseLoss>(OnLeaseLoss, ignoreCase: true),
        IsOnLeaseLossApplied = IsOnLeaseLossApplied != 0,
        IsHandingOver = IsHandingOver != 0,
        CanSearch = CanSearch != 0,
        IsAdopting = IsAdopting != 0,
        Boot = Boot,
        Problems = Problems.Length == 0 ? null : JsonSerializer.Deserialize(Problems, ContractJson.Default.NodeProblemArray),
        Since = Since,
        Reason = Reason,
    };
}
