using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>The resources of one service during a forecast. Translates each operation on the service as its node would.</summary>
internal sealed class ForecastTree(ServiceRecord before, ForecastConfigurations configurations)
{
    private readonly List<ResourceOperationView> _operations = [];

    /// <summary>The reasons of the last condstop's plan. At the condstart, the stopped resources would look like new ones.</summary>
    private ImmutableArray<ResourceOperation> _planned = [];
    private ImmutableArray<string> _leftStopped = PartialServices.LeftStopped(before);
    private (ClusterConfiguration Configuration, ResourceNode Tree)? _running;

    /// <summary>In order. An operation that was already in progress is not included.</summary>
    public ImmutableArray<ResourceOperationView> Operations => [.. _operations];

    /// <summary>Performs the pending operation of a record.</summary>
    public void Perform(ServiceRecord record, PendingOperation order)
    {
        _running ??= Restore(record, order);
        (ClusterConfiguration Configuration, ResourceNode Tree)? wanted = Find(order.ConfigurationDigest);
        IEnumerable<ResourceOperation> performed = [];
        switch (order.Action)
        {
            case NodeAction.Start when wanted is { } started:
                // A migrated guest already runs on its target.
                performed = order.Peer is null ? ChangePlan.StartAll(started.Tree, record.Reason) : [];
                (_running, _leftStopped) = (started, []);
                break;
            case NodeAction.Stop when (_running ?? wanted) is { } stopped:
                performed = ChangePlan.StopAll(stopped.Tree, record.Reason);
                break;
            case NodeAction.Condstop:
                performed = Prune(wanted);
                break;
            case NodeAction.Condstart:
                performed = Grow(wanted);
                break;
        }

        if (before.Pending is not null && before.PendingEpoch == record.PendingEpoch)
        {
            return;
        }

        _operations.AddRange(performed.Select(operation => ChangeReport.ViewOf(record.Name, operation, order.Node)));
        if (order.Action == NodeAction.Migrate)
        {
            _operations.Add(new()
            {
                Service = record.Name,
                Resource = record.Name.Value,
                Action = "migrate",
                Reason = record.Reason,
                Node = order.Node,
            });
        }
    }

    /// <summary>The tree in the owner's journal before its first operation of the forecast.</summary>
    private (ClusterConfiguration, ResourceNode)? Restore(ServiceRecord record, PendingOperation order)
    {
        _running = Find(order.RanBy ?? record.RunsBy);
        Prune(Find(record.PrunedFor));
        return _running;
    }

    private ImmutableArray<ResourceOperation> Prune((ClusterConfiguration Configuration, ResourceNode Tree)? wanted)
    {
        if (_running is not { } running || PlanTo(wanted) is not { Kept: { } kept } plan)
        {
            return [];
        }

        (_running, _planned) = ((running.Configuration, kept), plan.Up);
        return plan.Down;
    }

    private ImmutableArray<ResourceOperation> Grow((ClusterConfiguration Configuration, ResourceNode Tree)? wanted)
    {
        // A node performs no start while a stop is outstanding.
        ImmutableArray<ResourceOperation> up =
        [
            .. (PlanTo(wanted) is { Down.IsEmpty: true } plan ? plan.Up : []).Select(operation =>
                _planned.FirstOrDefault(own => own.Kind == operation.Kind && ReferenceEquals(own.Node, operation.Node)) ?? operation),
        ];
        (_running, _leftStopped) = (wanted, _leftStopped.RemoveAll(label => up.Any(operation => operation.Node.Label == label)));
        return up;
    }

    private TreeDelta? PlanTo((ClusterConfiguration Configuration, ResourceNode Tree)? wanted) => (_running, wanted) is ({ } from, { } to)
        ? ChangePlan.Of(configurations.Between(from.Configuration, to.Configuration), from.Tree, to.Tree, _leftStopped)
        : null;

    private (ClusterConfiguration Configuration, ResourceNode Tree)? Find(string? digest) =>
        configurations.Find(digest) is { } configuration && configuration.FindService(before.Name) is { IsPlaceholder: false } service
            ? (configuration, service.Tree)
            : null;
}
