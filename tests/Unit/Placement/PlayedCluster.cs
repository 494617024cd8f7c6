using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Tests.Unit.Placement;

/// <summary>Runs the planner and the workflows as a scheduler does: with several causes at once, and with partly loaded records.</summary>
internal sealed class PlayedCluster
{
    private const int RoundsMax = 200;

    private readonly GeneratedCluster _cluster;
    private readonly SortedDictionary<ServiceName, ServiceRecord> _records = [];
    private readonly Dictionary<string, ClusterConfiguration> _versions = [];
    private readonly Dictionary<string, ConfigurationDelta> _deltas = [];
    private readonly SortedSet<ServiceName> _wanted = [];
    private ClusterConfiguration _configuration;
    private MembershipView _membership = MembershipView.Empty;
    private AttributeTable _attributes = AttributeTable.Empty;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private bool _isSweepWanted;

    public PlayedCluster(GeneratedCluster cluster)
    {
        _cluster = cluster;
        _configuration = Configure();
        UpdateMembership();
    }

    /// <summary>Each decision that changed a record.</summary>
    public List<(ServiceName Service, string Reason)> Log { get; } = [];

    public int[] Places => [.. _cluster.Services.Select(service => NodeOf(this[service]))];

    private PlacementSituation Situation => new()
    {
        Configuration = _configuration, Membership = _membership, Services = [.. _records.Values], Attributes = _attributes, Now = _now,
        Changes = _versions.Count == 1 ? [] : _records.Values.Select(record => (record.Name, Change: ChangeOf(record)))
            .Where(pair => pair.Change is not null).ToImmutableDictionary(pair => pair.Name, pair => pair.Change!), // just checked
    };

    public ServiceRecord this[GeneratedService service] => _records[new(service.Name)];

    public ClusterConfiguration Configure()
    {
        _configuration = ClusterConfigurationReader.Read(_cluster.Text(_versions.Count + 1), ResourceTypeCatalog.BuiltIn).Configuration
            ?? throw new InvalidOperationException("the generated configuration is unreadable");
        _deltas.Clear();
        _cluster.Services.ForEach(service => _records.TryAdd(new(service.Name), ServiceRecord.New(new(service.Name), _now)));
        return _versions[_configuration.Digest] = _configuration;
    }

    public void UpdateMembership()
    {
        _membership = new(_membership.Generation + 1, isQuorate: true, _cluster.Nodes.Select((node, index) => new MemberNode
        {
            Name = new(node.Name), Id = index + 1, Votes = 1, IsDrained = node.IsDrained, CanSearch = true,
            State = node.IsUp ? NodeState.Online : NodeState.Fenced,
            Incarnation = _membership.OnlineIncarnation(new(node.Name)) ?? new($"{node.Name}-{_membership.Generation}"),
            Since = _membership.Find(new(node.Name)) is { State: NodeState.Online } known ? known.Since : _now,
        }));
        _attributes = AttributeTable.Empty.With(
            [.. _cluster.Nodes.Where(node => node.IsUp).SelectMany(node => new NodeAttributeValue[]
            {
                new() { Node = new(node.Name), Name = AttributeNames.Sequence, Value = "0" },
                new() { Node = new(node.Name), Name = "site", Value = node.IsEast ? "east" : "west" },
                new() { Node = new(node.Name), Name = "master-pg", Value = "10" },
            })],
            _membership);
    }

    public void Command(GeneratedService service, CommandKind kind, NodeName? node = null) => Keep(Lifecycle.Decide(
        SituationOf(this[service]) with { Others = [.. _records.Values.Where(other => other.Name.Value != service.Name)] },
        new ServiceEvent.CommandReceived(kind, $"r{Log.Count}", node)));

    public int[] Predict(PlacementEvent? cause)
    {
        ForecastOutcome outcome = Forecast.Of(new() { Situation = Situation, Causes = cause is null ? [] : [cause], ChangeOf = ChangeOf });
        return [.. _cluster.Services.Select(own => NodeOf(outcome.Services.Single(each => each.After.Name.Value == own.Name).After))];
    }

    /// <param name="isDelayed">Tells whether a service's operation outlasts a round.</param>
    /// <returns>False if the services do not come to rest.</returns>
    public bool Settle(PlacementEvent? cause, Func<ServiceName, int, bool> isDelayed)
    {
        foreach (ServiceRecord record in _records.Values.ToList())
        {
            foreach ((NodeName node, Incarnation incarnation) in EndedLives.Of(record, _membership))
            {
                Keep(Lifecycle.Decide(SituationOf(record), new ServiceEvent.OwnerEnded(node, incarnation)));
            }
        }

        for (int round = 0; round < RoundsMax; round++, cause = null)
        {
            (int logged, bool isSweep) = (Log.Count, _isSweepWanted || (cause is null && _wanted.Count == 0));
            Evaluate(cause, isSweep);
            if ((cause is not null || Log.Count > logged) && (_wanted.Count > 0 || _isSweepWanted))
            {
                continue; // the planner is faster than any agent
            }

            List<ServiceRecord> busy = [.. _records.Values.Where(record => record.Pending is { AwaitedDependents: null })];
            busy.FindAll(record => !isDelayed(record.Name, round)).ForEach(EndOperation);
            if (isSweep && busy.Count == 0 && Log.Count == logged)
            {
                if (!_records.Values.Any(record => record.RetryAt > _now))
                {
                    _now += TimeSpan.FromHours(1);
                    return _records.Values.All(record => record is { Journey: null, Pending: null });
                }

                _now += TimeSpan.FromHours(1);
            }
        }

        return false;
    }

    private static int NodeOf(ServiceRecord record) =>
        record is { State: ServiceState.Started, Owner: { } owner } ? owner.Value[1] - '0' : PlacementOracle.Down;

    private void Evaluate(PlacementEvent? cause, bool isSweep)
    {
        PlacementSituation situation = Situation;
        if (cause is null && !isSweep)
        {
            ImmutableSortedSet<ServiceName> scope = new PlacementScope(_configuration).Around(_wanted).Union(situation.Changes.Keys);
            situation = situation with
            {
                Services = situation.Services.RemoveAll(record => !scope.Contains(record.Name)),
                OtherLoad = [.. situation.Services.Where(record => !scope.Contains(record.Name) && record.Owner is not null)
                    .Select(record => new NodeLoad(record.Owner.GetValueOrDefault(), record.OwnerIncarnation, 1))],
            };
        }

        // The requests that follow from a node's loss arrive after the evaluation of that loss.
        List<PlacementEvent> causes = cause is null ? [] : [cause];
        if (cause is null)
        {
            causes.AddRange(_wanted.Count == 0 ? [] : [new PlacementEvent.ServicesNeedPlacement([.. _wanted])]);
            causes.AddRange(isSweep ? [new PlacementEvent.Sweep()] : []);
            _wanted.Clear();
            _isSweepWanted = false;
        }

        Dictionary<ServiceName, ServicePlan> plans = [];
        foreach (ServicePlan plan in causes.SelectMany(each => Planner.Plan(situation with { Earlier = plans }, each).Services))
        {
            plans.TryAdd(plan.Service, plan);
        }

        foreach (ServicePlan plan in plans.Values)
        {
            Keep(Lifecycle.Apply(SituationOf(_records[plan.Service]), plan));
        }
    }

    private void EndOperation(ServiceRecord record)
    {
        PendingOperation order = record.Pending!; // selected by the caller
        Keep(Lifecycle.Decide(SituationOf(record), new ServiceEvent.OperationEnded(new()
        {
            Service = record.Name, Epoch = record.PendingEpoch, Attempt = order.Attempt, Action = order.Action, Node = order.Node,
            Incarnation = order.Incarnation, Outcome = OperationOutcome.Succeeded, IsRunning = order.Action != NodeAction.Stop,
        })));
    }

    private ServiceSituation SituationOf(ServiceRecord record) => new()
    {
        Service = record, Configuration = _configuration, Membership = _membership, Now = _now, Attributes = _attributes,
        Timeouts = OperationTimeouts.Default,
    };

    private ServiceChange? ChangeOf(ServiceRecord record) =>
        record.ComparedBy is not { } digest || digest == _configuration.Digest ? null
        : ServiceChange.Of(
            record, _versions[digest], _configuration,
            _deltas.GetValueOrDefault(digest) ?? (_deltas[digest] = ConfigurationDelta.Between(_versions[digest], _configuration)));

    private void Keep(Decision decision)
    {
        if (decision.IsChanged)
        {
            _records[decision.Next.Name] = decision.Next;
            Log.Add((decision.Next.Name, decision.Reason));
            _wanted.UnionWith(decision.Effects.OfType<Effect.NeedsPlacement>().SelectMany(effect => effect.Services));
            _isSweepWanted |= decision.Effects.OfType<Effect.NeedsSweep>().Any();
        }
    }
}
