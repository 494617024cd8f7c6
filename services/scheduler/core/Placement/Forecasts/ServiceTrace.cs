using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Records the plans and operations of one service during a forecast, and derives its outcome.</summary>
/// <param name="before">The record before the forecast.</param>
/// <param name="resources">Null if no resource operations are listed.</param>
internal sealed class ServiceTrace(ServiceRecord before, ForecastTree? resources)
{
    private readonly List<string> _reasons = [];
    private readonly HashSet<NodeAction> _done = [];
    private ImmutableArray<NodeScore> _scores = [];
    private bool _isRenamedInPlace;

    public bool WasStopped => _done.Contains(NodeAction.Stop);

    public void AddReason(string reason)
    {
        if (!_reasons.Contains(reason))
        {
            _reasons.Add(reason);
        }
    }

    /// <summary>Records a plan that has changed the record.</summary>
    public void AddPlan(ServicePlan plan)
    {
        _scores = plan.Scores;
        _isRenamedInPlace |= plan.Rename is RenameStep.TakeOver or RenameStep.Retire;
        if (plan.Rename is not null || plan.Action is not (PlacementAction.LeaveAlone or PlacementAction.AwaitFencing))
        {
            AddReason(plan.Reason);
        }
    }

    public void AddOperation(ServiceRecord record, PendingOperation order)
    {
        _done.Add(order.Action);
        resources?.Perform(record, order);
    }

    /// <param name="after">The final record.</param>
    /// <param name="plan">The plan for that record; null if the service is parked.</param>
    /// <param name="isBehind">True if the service would still run with an older configuration.</param>
    public ServiceForecast Summarize(ServiceRecord after, ServicePlan? plan, MembershipView membership, bool isBehind)
    {
        OwnerStanding? standing = membership.OfOwner(after);
        bool runs = after.State == ServiceState.Started && standing == OwnerStanding.Online;
        ForecastAction action = runs ? ActionOfRunning(after) : ActionOfStopped(standing);
        // The record of a parked service can name an owner that has ended.
        NodeName? node = standing == OwnerStanding.Ended ? null : after.Owner;
        // The final plan explains why a service stays down.
        string last = plan is null || (runs && _reasons.Count > 0) ? "" : plan.Reason;
        string reason = string.Join("; ", last.Length == 0 || _reasons.Contains(last) ? _reasons : _reasons.Append(last));
        if (!membership.IsQuorate)
        {
            (action, node, reason) = WithoutQuorum(node, membership);
        }

        return new ServiceForecast
        {
            Before = before,
            After = after,
            Action = action,
            Node = node,
            Reason = reason,
            Operations = resources?.Operations ?? [],
            WaitReason = isBehind && node is not null ? plan?.Reason ?? "it is parked (quarantined) after an internal error" : null,
            Scores = _scores.IsEmpty ? plan?.Scores ?? [] : _scores,
        };
    }

    private ForecastAction ActionOfRunning(ServiceRecord after) => before.Owner switch
    {
        null when _isRenamedInPlace && !_done.Contains(NodeAction.Start) => ForecastAction.Adjust,
        null => ForecastAction.Start,
        { } owner when owner != after.Owner => _done.Contains(NodeAction.Migrate) ? ForecastAction.Migrate : ForecastAction.Move,
        _ when _done.Contains(NodeAction.Stop) => ForecastAction.Restart,
        _ when _done.Contains(NodeAction.Condstop) || _done.Contains(NodeAction.Condstart) => ForecastAction.Adjust,
        _ when before.State != ServiceState.Started && _done.Contains(NodeAction.Start) => ForecastAction.Start,
        _ => ForecastAction.Stay,
    };

    private ForecastAction ActionOfStopped(OwnerStanding? standing) =>
        standing is not (null or OwnerStanding.Ended) ? ForecastAction.Wait
        : before.Owner is not null && !_isRenamedInPlace ? ForecastAction.Stop
        : ForecastAction.None;

    /// <remarks>Source: messages #1 and #69. The records do not change, and services stop when the leases expire.</remarks>
    private (ForecastAction Action, NodeName? Node, string Reason) WithoutQuorum(NodeName? node, MembershipView membership) =>
        node is not { } owner
            ? (before.Owner is null ? ForecastAction.None : ForecastAction.Stop, null, "the cluster is not quorate: nothing is started")
        : membership.Find(owner) is not { State: NodeState.Online } member
            ? (ForecastAction.Wait, owner, $"the cluster is not quorate, and {owner} is not online")
        : member.OnLeaseLoss == OnLeaseLoss.Stop
            ? (ForecastAction.Stop, null, $"the cluster is not quorate: {owner} stops its services when its lease expires")
        : (ForecastAction.Stay, owner, $"the cluster is not quorate: {owner} keeps the service running without a lease or recovery");
}
