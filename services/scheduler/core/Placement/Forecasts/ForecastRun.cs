using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>Simulates the scheduler and the nodes on a copy of the records. An instance lasts for one forecast.</summary>
internal sealed class ForecastRun
{
    private readonly ForecastInquiry _inquiry;
    private readonly SortedDictionary<ServiceName, ServiceRecord> _records = [];
    private readonly SortedDictionary<ServiceName, ServiceTrace> _traces = [];
    private readonly Dictionary<string, Effect.Answer> _answers = new(StringComparer.Ordinal);
    private readonly SortedSet<ServiceName> _wanted = [];

    /// <summary>The plans of this round that changed a record.</summary>
    private readonly List<ServicePlan> _applied = [];

    private bool _hasNoDeferredStops;
    private bool _isSweepWanted;

    public ForecastRun(ForecastInquiry inquiry)
    {
        _inquiry = inquiry;
        ForecastConfigurations? configurations = inquiry.Configurations.IsEmpty ? null : new(inquiry.Configurations);
        foreach (ServiceRecord record in inquiry.Situation.Services)
        {
            // A start that was never sent is withdrawn at once, as if the successor had confirmed it.
            _records[record.Name] = record.Successor is not { } next ? record
                : record with { Successor = inquiry.ChangeOf(record) is null ? next with { Session = null } : null };
            _traces[record.Name] = new ServiceTrace(record, configurations is null ? null : new ForecastTree(record, configurations));
        }
    }

    /// <summary>The services that an internal error would park, with its message.</summary>
    public ImmutableDictionary<ServiceName, string> SetAside { get; private set; } = ImmutableDictionary<ServiceName, string>.Empty;

    public IReadOnlyDictionary<ServiceName, ServiceRecord> Records => _records;

    /// <summary>The services that a node would have stopped at some point.</summary>
    public IEnumerable<ServiceName> Interrupted => _traces.Where(trace => trace.Value.WasStopped).Select(trace => trace.Key);

    private MembershipView Membership => _inquiry.Situation.Membership;

    private PlacementSituation Situation => _inquiry.Situation with
    {
        Services = [.. _records.Values],
        Parked = _inquiry.Situation.Parked.Union(SetAside.Keys),
        Changes = _records.Values.Select(record => (record.Name, Change: _inquiry.ChangeOf(record))).Where(pair => pair.Change is not null)
            .ToImmutableDictionary(pair => pair.Name, pair => pair.Change!), // null was filtered out
    };

    /// <summary>Evaluates and completes operations, round by round, until no record changes.</summary>
    /// <param name="causes">The events of the first round.</param>
    /// <returns>False if records still changed in the last round.</returns>
    public bool Settle(ImmutableArray<PlacementEvent> causes, int roundsMax = Forecast.RoundsMax)
    {
        for (int round = 0; round < roundsMax; round++)
        {
            ImmutableArray<PlacementEvent> wanted = _wanted.Count == 0 ? [] : [new PlacementEvent.ServicesNeedPlacement([.. _wanted])];
            ImmutableArray<PlacementEvent> asked = [.. round == 0 ? causes : [], .. wanted];

            // A scheduler sweeps on request, after an edit, and when it has been idle. More sweeps could change the order of the starts.
            bool isSweep = _isSweepWanted || asked.IsEmpty || asked.Any(cause => cause is PlacementEvent.ConfigurationChanged);
            _isSweepWanted = false;
            _wanted.Clear();
            _applied.Clear();
            bool hasMoved = Evaluate(isSweep ? asked.Add(new PlacementEvent.Sweep()) : asked);
            if (hasMoved && (_wanted.Count > 0 || _isSweepWanted))
            {
                // A scheduler evaluates its own requests before any node has responded.
                continue;
            }

            if (!CarryOut(_records.Values) && !hasMoved && isSweep)
            {
                return true;
            }

            if (ChainedStarts.IsDue(_inquiry.Situation.Configuration, round))
            {
                StartChains();
            }
        }

        return false;
    }

    /// <summary>Passes an operator's commands to the services.</summary>
    public void Submit(ImmutableArray<(CommandKind Command, ServiceName Service)> commands)
    {
        for (int index = 0; index < commands.Length; index++)
        {
            (CommandKind command, ServiceName service) = commands[index];
            if (IsParked(service))
            {
                _answers[RequestOf(index)] = new Effect.Answer(RequestOf(index), ResultCode.Abort, null,
                    ["it is parked (quarantined) after an internal error"]) { IsRefused = true };
                continue;
            }

            ServiceSituation situation = SituationOf(service) with
            {
                Others = command is CommandKind.Relocate or CommandKind.Ban
                    ? [.. _records.Values.Where(other => other.Name != service)] : [],
                Parked = Situation.Parked,
                Attributes = _inquiry.Situation.Attributes,
            };
            ServiceEvent.CommandReceived received = new(command, RequestOf(index), _inquiry.Target);
            if (Decide(service, () => Lifecycle.Decide(situation, received)) is { IsChanged: true } decision)
            {
                _traces[service].AddReason(decision.Reason);
            }
        }
    }

    /// <summary>The result of each command.</summary>
    public ImmutableArray<ForecastAnswer> Answers(ImmutableArray<(CommandKind Command, ServiceName Service)> commands) =>
    [
        .. commands.Select((order, index) => _answers.TryGetValue(RequestOf(index), out Effect.Answer? answer)
            ? new ForecastAnswer(order.Command, order.Service, answer.Result, answer.IsRefused, answer.Reasons)
            : new ForecastAnswer(order.Command, order.Service, ResultCode.Again, IsRefused: false,
                ["the command would still be in progress"])),
    ];

    /// <summary>The outcome for each service.</summary>
    public ImmutableArray<ServiceForecast> Services()
    {
        PlacementPlan last = FaultIsolatingPlanner.Plan(Situation, new PlacementEvent.ServicesNeedPlacement([.. _records.Keys]));
        Dictionary<ServiceName, ServicePlan> plans = last.Services.ToDictionary(plan => plan.Service);
        return
        [
            .. _records.Values.Select(after => _traces[after.Name].Summarize(
                after, plans.GetValueOrDefault(after.Name), Membership, _inquiry.ChangeOf(after) is not null)),
        ];
    }

    private static string RequestOf(int index) => string.Create(CultureInfo.InvariantCulture, $"forecast {index}");

    private bool IsParked(ServiceName service) => _inquiry.Situation.Parked.Contains(service) || SetAside.ContainsKey(service);

    /// <summary>Like a scheduler, handles ended incarnations first, and then applies the first plan for each service.</summary>
    private bool Evaluate(ImmutableArray<PlacementEvent> causes)
    {
        bool hasMoved = false;
        foreach (ServiceRecord record in _records.Values.Where(record => !IsParked(record.Name)).ToList())
        {
            foreach ((NodeName node, Incarnation incarnation) in EndedLives.Of(record, Membership))
            {
                Decision? decision = Decide(record.Name, new ServiceEvent.OwnerEnded(node, incarnation));
                hasMoved |= decision is { IsChanged: true };
                if (record.Successor is not null && decision is { IsChanged: true, Next.State: ServiceState.Starting })
                {
                    _traces[record.Name].AddReason(decision.Reason);
                }
            }
        }

        if (!Membership.IsQuorate)
        {
            return hasMoved;
        }

        PlacementSituation situation = Situation;
        SortedDictionary<ServiceName, ServicePlan> plans = [];
        foreach (PlacementEvent cause in causes)
        {
            PlacementPlan together = FaultIsolatingPlanner.Plan(situation with { Earlier = plans }, cause);
            foreach (ServicePlan plan in together.Services)
            {
                plans.TryAdd(plan.Service, plan);
            }

            SetAside = together.LeftOut.Aggregate(SetAside, (all, broken) => all.SetItem(broken.Key, broken.Value.Message));
        }

        Apply(plans.Values);
        return hasMoved || _applied.Count > 0;
    }

    public void Apply(IEnumerable<ServicePlan> plans)
    {
        foreach (ServicePlan plan in plans)
        {
            if (Decide(plan.Service, () => Lifecycle.Apply(SituationOf(plan.Service), plan)) is { IsChanged: true })
            {
                _applied.Add(plan);
                _traces[plan.Service].AddPlan(plan);
            }
        }
    }

    /// <summary>After a round that only started services, starts those that wait for them, link by link, without further rounds.</summary>
    private void StartChains()
    {
        // ChainedStarts does not load the hosts of a follower, so it would find no node for one.
        if (_inquiry.Situation.Configuration.Services.Any(service => !service.Hosts.IsEmpty))
        {
            return;
        }

        if (!HasOnlyStarted() || !_applied.Any(plan => _inquiry.Situation.Configuration.DependentsOf(plan.Service).Any())
            || _records.Values.Any(record => !record.IsIdle || record.Journey is not null))
        {
            return;
        }

        // A service that may still run by an older configuration can hold what any other needs.
        PlacementSituation situation = Situation;
        if (situation.Changes.Keys.Any(name => _records[name] is not { Owner: null, Hold: null, Receiver: null, UnverifiedTarget: null }))
        {
            return;
        }

        ChainedStarts chain = new(situation, _records);
        _hasNoDeferredStops = true;
        while (HasOnlyStarted() && chain.After([.. _applied.Select(plan => plan.Service)]) is [_, ..] starts)
        {
            _applied.Clear();
            Apply(starts);
            CarryOut(starts.Select(plan => _records[plan.Service]));
            if (_applied.Count < starts.Length)
            {
                break;
            }
        }

        _hasNoDeferredStops = false;
    }

    private bool HasOnlyStarted() => _applied.All(plan => plan.Action is PlacementAction.Start or PlacementAction.TakeOver
        && _records[plan.Service] is { State: ServiceState.Started, Journey: null, Pending: null });

    /// <summary>Lets the pending operations of all online nodes succeed.</summary>
    private bool CarryOut(IEnumerable<ServiceRecord> records)
    {
        bool hasMoved = false;
        foreach (ServiceRecord record in records.Where(record => !IsParked(record.Name)).ToList())
        {
            // The result of a probe cannot be predicted, and no operation waits for it.
            if (record.Pending is { AwaitsFencing: false, AwaitedDependents: null, Action: not NodeAction.Probe } order
                && Membership.OnlineIncarnation(order.Node) == order.Incarnation)
            {
                hasMoved = true;
                _traces[record.Name].AddOperation(record, order);
                Decide(record.Name, new ServiceEvent.OperationEnded(Success(record, order)));
            }
        }

        return hasMoved;
    }

    private static OperationEnded Success(ServiceRecord record, PendingOperation order) => new()
    {
        Service = record.Name,
        Epoch = record.PendingEpoch,
        Attempt = order.Attempt,
        Action = order.Action,
        Node = order.Node,
        Incarnation = order.Incarnation,
        Outcome = OperationOutcome.Succeeded,
        IsRunning = order.Action switch { NodeAction.Stop or NodeAction.Migrate => false, NodeAction.Receive => null, _ => true },
    };

    private ServiceSituation SituationOf(ServiceName service) => new()
    {
        Service = _records[service],
        Configuration = _inquiry.Situation.Configuration,
        Membership = Membership,
        Now = _inquiry.Situation.Now,
        HasNoDeferredStops = _hasNoDeferredStops,
        Timeouts = _inquiry.Situation.Configuration.FindService(service) is { } definition
            ? OperationTimeouts.Of(definition.Tree) : OperationTimeouts.Default,
    };

    private Decision? Decide(ServiceName service, ServiceEvent cause) =>
        Decide(service, () => Lifecycle.Decide(SituationOf(service), cause));

    private Decision? Decide(ServiceName service, Func<Decision> decide)
    {
        Decision decision;
        try
        {
            decision = decide();
        }
        catch (InvariantViolation broken)
        {
            // A scheduler would park the service and continue with the others (rule S13).
            SetAside = SetAside.SetItem(service, broken.Message);
            return null;
        }

        _records[service] = decision.Next;
        foreach (Effect effect in decision.Effects)
        {
            switch (effect)
            {
                case Effect.Answer answer:
                    _answers.TryAdd(answer.RequestId, answer);
                    break;
                case Effect.NeedsPlacement { Services: var services }:
                    _wanted.UnionWith(services);
                    break;
                case Effect.NeedsSweep:
                    _isSweepWanted = true;
                    break;
            }
        }

        return decision;
    }
}
