using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Holdings;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Rules;

/// <summary>Finds what keeps a service from its devices, addresses and other holdings: another service that may still have them.</summary>
internal sealed class HeldResources(PlacementState state)
{
    /// <summary>Running services that this plan allows to start further resources.</summary>
    private readonly HashSet<ServiceName> _admitted = [];

    private readonly Dictionary<ServiceName, string> _waits = [];
    private ILookup<HoldingKind, (ServiceRecord Holder, ServiceChange Change, Holding Held)>? _givenUp;

    private PlacementSituation Situation => state.Situation;

    /// <summary>Why a service must wait before it starts the resources that it lacks; null if it need not.</summary>
    public string? WaitOf(ServiceRecord record, ServiceDefinition definition)
    {
        NodeName? place = state.NodeOf(record);
        if ((GivenUpFor(record, definition) ?? RivalOf(record, place, held => !Keeps(record, held))) is { } reason)
        {
            return _waits[record.Name] = reason;
        }

        _admitted.Add(record.Name);
        return null;
    }

    /// <summary>Why a service cannot come to a node because of another configured service; null if it can.</summary>
    public string? ObjectionTo(ServiceRecord record, NodeName node) =>
        state.NodeOf(record) == node ? null : RivalOf(record, node, static _ => true);

    /// <summary>The configured services that have one of its devices, addresses or guests.</summary>
    public IEnumerable<(ServiceName Rival, bool MayShareNode)> RivalsOf(ServiceRecord record) => Situation.Configuration.Holdings
        .SharedBy(record.Name).Where(shared => shared.IsExclusive).Select(shared => (shared.Service, MayShareNode(record, shared)));

    /// <summary>Has status show the reason of a plan to wait, if <see cref="WaitOf"/> gave it.</summary>
    public ServicePlan MarkWait(ServicePlan plan) =>
        plan is { Action: PlacementAction.LeaveAlone, Node: null } && _waits.GetValueOrDefault(plan.Service) == plan.Reason
            ? plan with { IsReasonShown = true }
            : plan;

    /// <summary>The services and all that compete with them. Plans for separate events could otherwise start two rivals at once.</summary>
    public List<ServiceRecord> WithRivals(IEnumerable<ServiceRecord> affected) => [.. ServiceGraph.Closure(
        affected.Select(record => record.Name),
        name => Situation.Configuration.Holdings.RivalsOf(name).Where(rival => !state.IsParked(rival) && state.Find(rival) is not null))
        .Select(name => state.Index.Records[name])];

    /// <summary>The wait for a service that runs by an older configuration, and has yet to stop something.</summary>
    private string? GivenUpFor(ServiceRecord record, ServiceDefinition definition)
    {
        if (Situation.Changes.IsEmpty || ChangeOf(record) is { KeepsResources: true })
        {
            return null;
        }

        _givenUp ??= GivenUp().ToLookup(entry => entry.Held.Kind);
        var waits =
            from wanted in Situation.Configuration.Holdings.Of(definition.Name)
            where !Keeps(record, wanted)
            from entry in _givenUp[wanted.Kind]
            where entry.Holder.Name != record.Name && !AreApart(definition, entry.Holder, entry.Change)
            let overlap = wanted.OverlapWith(entry.Held)
            where overlap > Overlap.Unlikely || (overlap == Overlap.Unlikely && IsStopping(entry.Holder, entry.Change))
            where (overlap >= Overlap.Nested && (wanted.IsExclusive || entry.Held.IsExclusive)) || !HadBeside(record, wanted, entry.Change)
            select (Wanted: wanted, entry.Holder, entry.Held, Overlap: overlap);
        return waits.OrderByDescending(wait => wait.Overlap).Take(1)
            .Select(wait => $"it waits until {wait.Holder.Name} has stopped {wait.Held.Resource}, "
                + $"{Cause(wait.Wanted, wait.Held, wait.Overlap)}{Aside(wait.Holder)}")
            .FirstOrDefault();
    }

    /// <summary>The members of one clone never wait for each other, nor do instances on different nodes.</summary>
    private static bool AreApart(ServiceDefinition definition, ServiceRecord holder, ServiceChange change) =>
        definition.InClone is { } own && change.Before?.FindService(holder.Name)?.InClone is { } other
        && (own.Name == other.Name || (!own.IsRole && !other.IsRole && own.Node != other.Node));

    private IEnumerable<(ServiceRecord Holder, ServiceChange Change, Holding Held)> GivenUp() =>
        from pair in Situation.Changes.OrderBy(pair => pair.Key)
        let holder = state.Find(pair.Key)
        where holder is not null && (state.MayRun(holder) || holder is { UnverifiedTarget: not null, IsRemoved: false })
        where !(pair.Value.Kind == ServiceChangeKind.Adjust && holder.PrunedFor == Situation.Configuration.Digest)
        from held in pair.Value.GivenUp
        select (holder, pair.Value, held);

    private static string Cause(Holding wanted, Holding held, Overlap overlap) =>
        wanted.Resource == held.Resource ? "as the new configuration requires"
        : overlap == Overlap.Same ? $"which holds the {held.Description}"
        : overlap == Overlap.Nested ? $"whose {held.Description} overlaps {wanted.Text}"
        : $"whose {held.Description} may be the same as that of {wanted.Resource}";

    private string Aside(ServiceRecord holder) => ChangeOf(holder) switch
    {
        _ when holder is { Owner: null, UnverifiedTarget: { } target } =>
            $"; it may have migrated to {target}. Check that node, and run: quorate disable {holder.Name} --confirm-stopped {target}",
        { Kind: ServiceChangeKind.Release } =>
            $"; {holder.Name} keeps running unmanaged: shut it down on {state.NodeOf(holder)}",
        { Kind: ServiceChangeKind.Defer } => $"; restart {holder.Name} to apply its new definition",
        _ => state.ParkedNote(holder.Name),
    };

    /// <summary>True while only time stands between a service and its verified stop. An unlikely overlap waits only then.</summary>
    private bool IsStopping(ServiceRecord holder, ServiceChange change) =>
        change.Kind is not (ServiceChangeKind.Release or ServiceChangeKind.Defer) && !state.IsParked(holder.Name)
        && holder is { IsFrozen: false, RefusedFor: null, Pending: null or { AwaitsFencing: false }, Owner: { } owner }
        && Situation.Membership.OnlineIncarnation(owner) == holder.OwnerIncarnation && Situation.Membership.IsAvailable(owner);

    /// <summary>
    /// True if the service has already had this beside the holder, by the newer of their two configurations. The two are then different
    /// things or separate instances, and a failover does not wait for the holder.
    /// </summary>
    private bool HadBeside(ServiceRecord record, Holding wanted, ServiceChange holders) => holders.Before is { } before
        && (record.RunsByVersion > before.Version ? Had(record, wanted) : before.Holdings.Of(record.Name).Any(wanted.IsLike));

    /// <summary>The objection of a configured service that has the same device, address or guest.</summary>
    /// <param name="record">The service that is to get it.</param>
    /// <param name="node">Where; null if that is not decided.</param>
    /// <param name="isWanted">Selects its holdings.</param>
    private string? RivalOf(ServiceRecord record, NodeName? node, Func<Holding, bool> isWanted)
    {
        foreach (SharedHolding shared in Situation.Configuration.Holdings.SharedBy(record.Name))
        {
            if (shared.IsExclusive && isWanted(shared.Own) && state.Find(shared.Service) is { } rival
                && NodeWith(rival, shared.Other) is { } there
                && !(MayShareNode(record, shared) && (node ?? there) == there && rival.Successor?.Session is null))
            {
                return $"{rival.Name} holds the {shared.Other.Description} on {there}{state.ParkedNote(rival.Name)}";
            }
        }

        return null;
    }

    /// <summary>One service may activate a volume group and another mount its volume. Related services may share a device.</summary>
    private bool MayShareNode(ServiceRecord record, SharedHolding shared) => shared.Overlap == Overlap.Nested
        || (shared.Own.Kind == HoldingKind.Device && state.Constraints.Of(record.Name).Any(each => each.Other == shared.Service));

    private NodeName? NodeWith(ServiceRecord rival, Holding held) =>
        (Had(rival, held) || _admitted.Contains(rival.Name) ? state.NodeOf(rival) : null) ?? state.PlannedNodeOf(rival);

    private bool Keeps(ServiceRecord record, Holding wanted) => state.MayRun(record) && record.PrunedFor is null && Had(record, wanted);

    /// <summary>True if the configuration by which the service runs, or ran last, gave it this.</summary>
    private bool Had(ServiceRecord record, Holding holding) => ChangeOf(record) is not { } change
        || (change.Before is { } before ? before.Holdings.Of(record.Name).Any(holding.IsLike) : !change.Up.Contains(holding.Resource));

    private ServiceChange? ChangeOf(ServiceRecord record) => Situation.Changes.GetValueOrDefault(record.Name);
}
