using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Capacity;

/// <summary>The capacity that services use or have reserved during one planning pass.</summary>
/// <remarks>
/// A service has room on each node where it may run, and on the one to which it is moving. A plan frees nothing, because the stops that
/// it orders can fail.
/// </remarks>
internal sealed class CapacityLedger(PlacementState state)
{
    private const string Lacks = "it needs more ";
    private const int Full = 1000;

    private readonly Dictionary<ServiceName, NodeName> _reserved = [];
    private readonly Dictionary<(int Supply, long Value, long Free, long Offered), string> _objections = [];

    /// <summary>Cached, because the planner tests all nodes for one service before it turns to the next.</summary>
    private (ServiceRecord? Record, Demand[] Demands, int Present, int Next) _current;

    public CapacityTable Table { get; } = new(state.Configuration, state.Situation.Attributes);

    public static bool IsShortage(string? objection) => objection?.StartsWith(Lacks, StringComparison.Ordinal) == true;

    /// <summary>Counts the running and moving services. A requested node is reserved only if it has room, first for restarts.</summary>
    public void ReserveInitial()
    {
        foreach ((_, ServiceDefinition? definition, int node) in state.Index.Occupants)
        {
            if (definition is not null)
            {
                Table.Take(definition, node);
            }
        }

        List<(ServiceDefinition Definition, ServiceRecord Record)> moving =
        [
            .. from record in state.Index.Unsettled.Where(each => each is not { Journey: null, Receiver: null, UnverifiedTarget: null })
                   .UnionBy(state.Situation.Earlier.Keys.Select(state.Find).OfType<ServiceRecord>(), each => each.Name)
               let definition = state.Configuration.FindService(record.Name)
               where definition?.Uses is not null
               select (definition, record),
        ];
        foreach ((ServiceDefinition definition, ServiceRecord record) in moving)
        {
            Take(definition, record,
                state.ReceiverOf(record) ?? record.UnverifiedTarget ?? state.Situation.Earlier.GetValueOrDefault(record.Name)?.Node);
        }

        foreach ((ServiceDefinition definition, ServiceRecord record) in moving
            .OrderBy(each => !CloneTransitions.IsRestart(each.Record.Journey)).ThenBy(each => each.Definition.Priority)
            .ThenBy(each => each.Record.Name))
        {
            if (!_reserved.ContainsKey(record.Name) && state.FutureNodeOf(record) is { } target
                && state.IndexOf(target) is >= 0 and int node && Objection(definition, record, node) is null)
            {
                Take(definition, record, target);
            }
        }
    }

    /// <summary>Keeps a node's room for a service. A plan for one that already has an earlier plan is not applied.</summary>
    public void Reserve(ServiceDefinition definition, ServiceRecord record, NodeName node) =>
        Take(definition, record, definition.Uses is null || state.Situation.Earlier.ContainsKey(record.Name) ? null : node);

    /// <summary>The first amount that the node lacks, in words; null if it has room.</summary>
    public string? Objection(ServiceDefinition definition, ServiceRecord record, int node)
    {
        Select(definition, record);
        foreach ((Supply supply, long value) in _current.Demands)
        {
            if (supply.Free[node] < value && !IsCounted(node))
            {
                var key = (supply.Index, value, supply.Free[node], supply.Offered[node]);
                return _objections.TryGetValue(key, out string? known) ? known : _objections[key] = Describe(supply, value, node);
            }
        }

        return null;
    }

    /// <summary>How full the node would be, in thousandths of the scarcest amount that the service uses.</summary>
    public int Fullness(ServiceDefinition definition, ServiceRecord record, int node)
    {
        Select(definition, record);
        long least = Full;
        foreach ((Supply supply, long value) in _current.Demands)
        {
            least = Math.Min(
                least, Math.Max(0, supply.Free[node] - (IsCounted(node) ? 0 : value)) * Full / Math.Max(1, supply.Offered[node]));
        }

        return Full - (int)least;
    }

    /// <summary>Of services that must share a node, those that do not fit beside the ones of a higher priority.</summary>
    public List<ServiceName> Unfit(IEnumerable<(ServiceDefinition Definition, ServiceRecord Record)> together, NodeName name)
    {
        (List<ServiceDefinition> fitted, List<ServiceName> unfit, int node) = ([], [], state.IndexOf(name));
        foreach ((ServiceDefinition definition, ServiceRecord record) in together.OrderBy(each => each.Definition.Priority))
        {
            Select(definition, record);
            if (node < 0 || IsCounted(node))
            {
                continue;
            }

            if (Table.Fits(definition, node, fitted, []))
            {
                fitted.Add(definition);
            }
            else
            {
                unfit.Add(definition.Name);
            }
        }

        return unfit;
    }

    private static string Describe(Supply supply, long value, int node) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Lacks}{supply.Name} ({value}) than is free ({Math.Max(0, supply.Free[node])} of {supply.Offered[node]})");

    private bool IsCounted(int node) => node == _current.Present || node == _current.Next;

    private void Select(ServiceDefinition definition, ServiceRecord record)
    {
        if (!ReferenceEquals(_current.Record, record))
        {
            _current = (record, Table.DemandsOf(definition), state.IndexOf(state.PresentNodeOf(record)),
                _reserved.TryGetValue(record.Name, out NodeName next) ? state.IndexOf(next) : -1);
        }
    }

    private void Take(ServiceDefinition definition, ServiceRecord record, NodeName? target)
    {
        Select(definition, record);
        if (target is { } name && state.IndexOf(name) is >= 0 and int node && !IsCounted(node))
        {
            Table.Take(definition, node);
            (_reserved[record.Name], _current.Next) = (name, node);
        }
    }
}
