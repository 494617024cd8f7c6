using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>
/// One decision in the making: the record as it will be, and the effects so far. It lives inside one call and is the only place
/// where epochs grow, orders are made and journeys end, so that these rules stand once.
/// </summary>
internal sealed class Draft(ServiceSituation situation)
{
    private readonly ImmutableArray<Effect>.Builder _effects = ImmutableArray.CreateBuilder<Effect>();
    private readonly ImmutableArray<Passage>.Builder _through = ImmutableArray.CreateBuilder<Passage>();
    private Passage? _became;
    private bool _seeks;
    private bool _sweeps;

    public ServiceSituation Situation => situation;

    public ServiceRecord Next { get; set; } = situation.Service;

    /// <summary>The plan that is being applied; null for an event.</summary>
    public Placement.ServicePlan? Plan { get; set; }

    /// <summary>When the change happened, if that was before this decision, as in a takeover without the database.</summary>
    public DateTimeOffset? At { get; set => field = value > Next.Since && value < situation.Now ? value : null; }

    public bool IsChanged => !ReferenceEquals(Next, situation.Service);

    /// <summary>
    /// Takes a state; <see cref="ServiceRecord.Since"/> moves only with the state. One taken earlier in this decision was passed through: the
    /// history tells it.
    /// </summary>
    public void Become(ServiceState state, string reason)
    {
        if (_became is { } passed && passed.State != state && (passed.State != situation.Service.State || _through.Count > 0))
        {
            _through.Add(passed);
        }

        Next = Next with
        {
            State = state,
            ShortRuns = state == ServiceState.Disabled ? 0 : Next.ShortRuns,
            FailingCheck = state == ServiceState.Disabled ? null : Next.FailingCheck,
            FailedResource = state == Next.State ? Next.FailedResource : null,
            Degradation = state == Next.State ? Next.Degradation : null,
            DisabledFor = state is ServiceState.Starting or ServiceState.Started or ServiceState.Stopped ? null : Next.DisabledFor,
            NoSuccessor = state == Next.State ? Next.NoSuccessor : null,
            NoSuccessorReason = state == Next.State ? Next.NoSuccessorReason : null,
            NoReplica = state == Next.State ? Next.NoReplica : null,
            Checks = state == Next.State ? Next.Checks : Next.Checks?.In(state, situation.Membership),
            OutrankedSince = state == Next.State ? Next.OutrankedSince : null,
            Since = state == Next.State ? Next.Since : At ?? situation.Now,
            Reason = reason,
        };
        _became = new Passage(state, Next.Owner, reason);
    }

    /// <summary>Orders something at the next epoch.</summary>
    public void Order(
        NodeAction action, NodeName node, Incarnation incarnation, string reason, NodeName? peer = null,
        CopySearch? search = null, bool adopts = false)
    {
        PendingOperation pending = FirstAttempt(action, node, incarnation) with { Peer = peer, Search = search, Adopts = adopts };
        Next = Next with { Epoch = Next.NextEpoch, Pending = pending };
        Send(reason);
    }

    /// <summary>Orders something of a node beside the owner, which runs on by the epoch it has.</summary>
    public void OrderBeside(NodeAction action, NodeName node, Incarnation incarnation, string reason, NodeName? peer)
    {
        long epoch = Next.NextEpoch;
        Next = Next with { NewestEpoch = epoch, Pending = FirstAttempt(action, node, incarnation) with { Epoch = epoch, Peer = peer } };
        Send(reason);
    }

    public PendingOperation FirstAttempt(NodeAction action, NodeName node, Incarnation incarnation) =>
        PendingOn(action, node, incarnation, 1, DeadlineOf(action, 1));

    public DateTimeOffset DeadlineOf(NodeAction action, int attempt) => situation.Now + situation.Timeouts.After(action, attempt);

    /// <summary>Stores an operation as pending, with the deadline of that attempt.</summary>
    public void SetAttempt(PendingOperation operation, int attempt) =>
        Next = Next with { Pending = operation with { Attempt = attempt, Deadline = DeadlineOf(operation.Action, attempt) } };

    /// <summary>Counts a failure, and sets the time of the next attempt (rule S13).</summary>
    public void BackOff() => Next = Next with
    {
        StartFailures = Next.StartFailures + 1, RetryAt = situation.Now + situation.Timeouts.BackOff(Next.StartFailures + 1),
    };

    /// <summary>An order by the configuration in force now.</summary>
    public PendingOperation PendingOn(NodeAction action, NodeName node, Incarnation incarnation, int attempt, DateTimeOffset deadline) =>
        new(action, node, incarnation, attempt, deadline)
        {
            ConfigurationDigest = situation.Configuration.Digest,
            ConfigurationVersion = situation.Configuration.Version,
            AwaitsDelivery = action == NodeAction.Start && Next.Journey is { Intent: Intent.Relocate or Intent.Failback },
        };

    /// <summary>
    /// Asks for the fencing of the node whose stop is pending. Bound to that incarnation, and the same request for the same stop: lost, it
    /// is asked for again, and doubled it changes nothing.
    /// </summary>
    public void Fence(string reason)
    {
        PendingOperation pending = Next.Pending ?? throw new InvariantViolation($"{Next.Name}: no stop is pending");
        SetAttempt(pending with { AwaitsFencing = true }, pending.Attempt);
        _effects.Add(new Effect.Fence(new FenceNode
        {
            RequestId = string.Create(CultureInfo.InvariantCulture, $"stop failure {Next.Epoch} of {Next.Name}"),
            Node = pending.Node,
            Incarnation = pending.Incarnation,
            Reason = reason,
        }));
    }

    /// <summary>
    /// Orders a node that is not the owner to stop what it should not run. Owner, epoch and pending operation stay: what the owner reports
    /// still counts, and the answer to this order matches nothing. It is not waited for; the node's next inventory tells.
    /// </summary>
    /// <param name="node">Where the stray runs.</param>
    /// <param name="incarnation">In which life of that node.</param>
    /// <param name="above">The newest epoch that node has taken; it would refuse one that is not above it.</param>
    /// <param name="reason">For that node's log.</param>
    /// <param name="isConfirmed">True when an operator has confirmed the stop, so that the node only records it.</param>
    public void StopBeside(NodeName node, Incarnation incarnation, long above, string reason, bool isConfirmed = false)
    {
        Next = Next with { NewestEpoch = Math.Max(Next.NextEpoch, above + 1) };
        Operate(PendingOn(NodeAction.Stop, node, incarnation, 1, situation.Now), Next.NewestEpoch, reason, isConfirmed);
    }

    /// <summary>Tells the owner that a stop will follow, so that it waits for it if it shuts down. The response is ignored.</summary>
    public void AnnounceStop(NodeName owner, Incarnation incarnation)
    {
        Next = Next with { NewestEpoch = Next.NextEpoch };
        Operate(PendingOn(NodeAction.Probe, owner, incarnation, 1, situation.Now), Next.NewestEpoch,
            "a stop follows when its dependents have stopped", announcesStop: true);
    }

    /// <summary>Sends the pending order, for the first time or again.</summary>
    public void Send(string reason)
    {
        PendingOperation pending = Next.Pending ?? throw new InvariantViolation($"{Next.Name}: nothing is pending");
        if (pending.Search is { } search)
        {
            _effects.AddRange(SearchBeforeStart.Requests(this, pending, search));
            return;
        }

        StopConfirmation.Revoke(this, pending.Node);
        Operate(pending, Next.PendingEpoch, reason);
    }

    /// <summary>Tells a node to stop its copy of the service's reserved units. No start awaits the response.</summary>
    public void StopUnitsOn(NodeName node, Incarnation incarnation) => _effects.Add(new Effect.Search(
        node, incarnation, situation.Configuration.Digest, new() { Service = Next.Name, Epoch = 0, StopsUnits = true }));

    private void Operate(PendingOperation order, long epoch, string reason, bool isConfirmed = false, bool announcesStop = false) =>
        _effects.Add(new Effect.Operate(new OperateService
        {
            Service = Next.Name,
            Epoch = epoch,
            Attempt = order.Attempt,
            Action = order.Action,
            Node = order.Node,
            Incarnation = order.Incarnation,
            ConfigurationDigest = order.ConfigurationDigest ?? situation.Configuration.Digest,
            ConfigurationVersion = order.ConfigurationDigest is null ? situation.Configuration.Version : order.ConfigurationVersion,
            Peer = order.Peer,
            RenamedFrom = order.RenamedFrom?.Service,
            RenamedBelowEpoch = order.RenamedFrom?.NextEpoch ?? 0,
            Adopts = order.Adopts,
            Resource = order.Action == NodeAction.Convalesce ? Next.Journey?.Resource : null,
            Transition = CloneTransitions.Of(Next, order),
            Facts = Next.Facts,
            RanWithout = order.Action == NodeAction.Start ? Next.RanWithout : null,
            IsConfirmedStopped = isConfirmed,
            AnnouncesStop = announcesStop,
            TrustsScripts = order.TrustsScripts,
            Priority = situation.Definition?.Priority ?? 0,
            Generation = situation.Membership.Generation,
            Reason = reason,
        }));

    /// <summary>
    /// Gives the service to an incarnation and orders the start. Whoever calls has made sure that nobody else may run it; this is
    /// checked once more, because here is the one door to two owners (rules S8 and S11).
    /// </summary>
    public void BeginStart(
        NodeName node, Incarnation incarnation, string reason, NodeName? migratedFrom = null,
        CopySearch? search = null, bool adopts = false)
    {
        TakeOwnership(node, incarnation, reason);
        Order(NodeAction.Start, node, incarnation, reason, migratedFrom, search, adopts);
    }

    /// <summary>All of <see cref="BeginStart"/> but the operation.</summary>
    public void TakeOwnership(NodeName node, Incarnation incarnation, string reason)
    {
        bool isRestart = Next.Owner == node && Next.OwnerIncarnation == incarnation && Next.Pending is null;
        if (!isRestart && (Next.Owner is not null || !Next.IsIdle))
        {
            throw new InvariantViolation($"{Next.Name}: start on {node} while {Next.Owner} may run it");
        }

        if (Next.Hold is { } hold && (hold.Node != node || hold.Incarnation != incarnation))
        {
            throw new InvariantViolation($"{Next.Name}: start on {node} while held on {hold.Node}");
        }

        if (Next.Receiver is { } receiver && (receiver.Node != node || receiver.Incarnation != incarnation))
        {
            throw new InvariantViolation($"{Next.Name}: start on {node} while it may have migrated to {receiver.Node}");
        }

        Next = Next with
        {
            Receiver = null,
            AwaitsOperator = false,
            StoppedFor = null,
            Owner = node,
            OwnerIncarnation = incarnation,
            // A resource that was added or changed since may need what was left stopped.
            RanWithout = Plan is { IsChangedSinceLastRun: true } ? null : PartialServices.RanWithout(Next),
            IsPartial = false,
            NotStarted = null,
            IsRemoved = false,
            Facts = ServiceFacts.Kept(Next),
            IsDormant = false,
            ElectedWith = Plan?.ElectedWith ?? Next.ElectedWith,
            RunsBy = situation.Configuration.Digest,
            RunsByVersion = situation.Configuration.Version,
            PrunedFor = null,
            Hold = null,
            Restarts = Next.State == ServiceState.Recovering ? Next.Restarts + 1 : 0,
            RestartTimes = node != Next.LastOwner && situation.Definition is { MaxRestarts: 0 } ? [] : Next.RestartTimes,
            WasEvaluated = true,
            AwaitsTransition = false,
            RetryAt = null,
        };
        Become(ServiceState.Starting, reason);
    }

    /// <summary>Orders the owner to stop. The hard dependents stop first, except in a recovery of a service without followers.</summary>
    public void BeginStop(ServiceState state, string reason)
    {
        if (Next is not { Owner: { } owner, OwnerIncarnation: { } incarnation })
        {
            throw new InvariantViolation($"{Next.Name}: a stop without an owner");
        }

        if (Next.State is ServiceState.Started or ServiceState.Migrating)
        {
            // They told of changes or moves that a node refused; what comes now begins afresh.
            Next = Next with { RetryAt = null, StartFailures = 0 };
        }

        bool isPlanned = (state == ServiceState.Stopping
                || (Next.State == ServiceState.Started && situation.Configuration.FollowersOf(Next.Name).Any()))
            && Next.State is ServiceState.Started or ServiceState.Starting or ServiceState.Migrating;
        Next = Next with { FailedMigration = null, StoppedFor = Plan?.StoppedFor };
        Become(state, reason);
        if (!isPlanned || !DeferredStop.TryBegin(this, owner, incarnation))
        {
            Order(NodeAction.Stop, owner, incarnation, reason);
        }
    }

    /// <summary>The owner runs it no more: proven or ended. Newcomers are left over only if it is to start there again.</summary>
    public void ReleaseOwner() => Next = Next with
    {
        LastOwner = Next.Owner ?? Next.LastOwner,
        Owner = null,
        OwnerIncarnation = null,
        Pending = null,
        RanWithout = PartialServices.RanWithout(Next),
        IsPartial = false,
        NotStarted = null,
        FailedMigration = null,
        Newcomers = Next.Journey?.Target == Next.Owner || Next.StoppedFor is not null ? Next.Newcomers : [],
    };

    public void Add(Effect effect) => _effects.Add(effect);

    public void Answer(string requestId, ResultCode result, ImmutableArray<string> reasons) =>
        _effects.Add(new Effect.Answer(requestId, result, Next.Owner, reasons));

    /// <summary>Answers a command of which nothing was tried.</summary>
    public void Refuse(string requestId, ResultCode result, string reason) =>
        _effects.Add(new Effect.Answer(requestId, result, Next.Owner, [reason]) { IsRefused = true });

    /// <summary>Ends the journey and answers every command that waited for it.</summary>
    public void EndJourney(ResultCode result, string reason)
    {
        AnswerWaiting(result, reason);
        Next = Next.Journey is null ? Next : Next with { Journey = null };
    }

    /// <summary>Answers every command that waits for the journey, which goes on without them.</summary>
    public void AnswerWaiting(ResultCode result, string reason)
    {
        if (Next.Journey is not { RequestIds.IsEmpty: false } journey)
        {
            return;
        }

        Next = Next with { Journey = journey with { RequestIds = [] } };
        foreach (string requestId in journey.RequestIds)
        {
            Answer(requestId, result, journey.Reasons.Add(reason));
        }
    }

    public void Raise(CatalogueMessage message, params ReadOnlySpan<string> arguments) => _effects.Add(new Effect.Raise(message, [.. arguments]));

    public void Raise(CatalogueMessage message, string argument, int value) => Raise(message, argument, value.ToString(CultureInfo.InvariantCulture));

    /// <summary>Asks the planner to look at this service once the decision is stored.</summary>
    public void SeekPlacement() => _seeks = true;

    /// <summary>Asks the planner to look at whatever is not as it should be: what was waited for may have happened.</summary>
    public void SeekSweep() => _sweeps = true;

    /// <summary>The planner has just looked; what it decided is being applied.</summary>
    public void StopSeeking() => _seeks = false;

    public Decision Done(string reason)
    {
        if (!IsChanged)
        {
            return new Decision(Next, _effects.ToImmutable(), reason) { IsChanged = false };
        }

        Next = Next with { Generation = Math.Max(Next.Generation, situation.Membership.Generation) };
        if (Next.RunsBy is null && situation.Definition is not null && _effects.Any(effect => effect is Effect.Answer))
        {
            Next = Next with { DefinedBy = situation.Configuration.Digest };
        }

        ImmutableArray<ServiceName> concerned =
        [
            .. _seeks || ConcernedServices.MayHaveMissedDependency(situation, Next) ? [Next.Name] : Array.Empty<ServiceName>(),
            .. ConcernedServices.Dependents(situation, Next).Union(DeferredStop.Concerned(situation, Next))
                .Union(CloneTransitions.Concerned(situation, Next)),
        ];
        if (!concerned.IsEmpty)
        {
            _effects.Add(new Effect.NeedsPlacement(concerned));
        }

        bool mayBeAwaited = situation.Definition is { Uses: not null }
            || (situation.Configuration.HasCompetition
                && situation.Service is { StoppedFor: null, Journey: { Intent: Intent.Stop or Intent.Failback, RequestIds: [] } });
        if (_sweeps || (mayBeAwaited && situation.Service.Owner is { } left && left != Next.Owner))
        {
            _effects.Add(new Effect.NeedsSweep());
        }

        return new Decision(Next, _effects.ToImmutable(), reason) { IsChanged = true, Through = _through.ToImmutable(), At = At };
    }
}
