using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The capacity that services have taken while one plan is made.</summary>
/// <remarks>
/// A service has room on each node where it may run, and on the one to which it is moving. A plan frees nothing, because the stops that
/// it orders can fail.
/// </remarks>
internal sealed class Room(Board board)
{
    private const string Lacks = "it needs more ";
    private const int Full = 1000;

    private readonly Dictionary<ServiceName, NodeName> _reserved = [];
    private readonly Dictionary<(int Supply, long Value, long Free, long Offered), string> _objections = [];

    /// <summary>The planner asks about all nodes for one service, and then about the next service.</summary>
    private (ServiceRecord? Record, Demand[] Demands, int Present, int Next) _asked;

    public CapacityTable Table { get; } = new(board.Situation.Configuration, board.Situation.Attributes);

    public static bool IsLacking(string? objection) => objection?.StartsWith(Lacks, StringComparison.Ordinal) == true;

    /// <summary>A node that was only asked for is reserved if there is room, and first for a service that restarts there.</summary>
    public void ReserveTargets()
    {
        List<(ServiceDefinition Definition, ServiceRecord Record)> moving =
        [
            .. from record in board.Census.Unsettled.Where(each => each is not { Journey: null, Receiver: null, UnverifiedTarget: null })
                   .UnionBy(board.Situation.Earlier.Keys.Select(board.Find).OfType<ServiceRecord>(), each => each.Name)
               let definition = board.Situation.Configuration.FindService(record.Name)
               where definition?.Uses is not null
               select (definition, record),
        ];
        foreach ((ServiceDefinition definition, ServiceRecord record) in moving)
        {
            Take(definition, record, record.Receiver is { } hold && !board.IsVoid(record, hold)
                ? hold.Node : record.UnverifiedTarget ?? board.Situation.Earlier.GetValueOrDefault(record.Name)?.Node);
        }

        foreach ((ServiceDefinition definition, ServiceRecord record) in moving
            .OrderBy(each => !CloneTransitions.IsRestart(each.Record.Journey)).ThenBy(each => each.Definition.Priority)
            .ThenBy(each => each.Record.Name))
        {
            if (!_reserved.ContainsKey(record.Name) && board.WillBe(record) is { } target && board.IndexOf(target) is >= 0 and int node
                && Objection(definition, record, node) is null)
            {
                Take(definition, record, target);
            }
        }
    }

    /// <summary>Keeps a node's room for a service. A plan for one that already has an earlier plan is not applied.</summary>
    public void Reserve(ServiceDefinition definition, ServiceRecord record, NodeName node) =>
        Take(definition, record, definition.Uses is null || board.Situation.Earlier.ContainsKey(record.Name) ? null : node);

    /// <summary>What a node lacks; null if nothing.</summary>
    public string? Objection(ServiceDefinition definition, ServiceRecord record, int node)
    {
        Ask(definition, record);
        foreach ((Supply supply, long value) in _asked.Demands)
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
        Ask(definition, record);
        long least = Full;
        foreach ((Supply supply, long value) in _asked.Demands)
        {
            least = Math.Min(
                least, Math.Max(0, supply.Free[node] - (IsCounted(node) ? 0 : value)) * Full / Math.Max(1, supply.Offered[node]));
        }

        return Full - (int)least;
    }

    /// <summary>Of services that must share a node, those that do not fit beside the ones of a higher priority.</summary>
    public List<ServiceName> Unfit(IEnumerable<(ServiceDefinition Definition, ServiceRecord Record)> together, NodeName name)
    {
        (List<ServiceDefinition> fitted, List<ServiceName> unfit, int node) = ([], [], board.IndexOf(name));
        foreach ((ServiceDefinition definition, ServiceRecord record) in together.OrderBy(each => each.Definition.Priority))
        {
            Ask(definition, record);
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

    private bool IsCounted(int node) => node == _asked.Present || node == _asked.Next;

    private void Ask(ServiceDefinition definition, ServiceRecord record)
    {
        if (!ReferenceEquals(_asked.Record, record))
        {
            _asked = (record, Table.DemandsOf(definition), board.IndexOf(board.PlaceOf(record)),
                _reserved.TryGetValue(record.Name, out NodeName next) ? board.IndexOf(next) : -1);
        }
    }

    private void Take(ServiceDefinition definition, ServiceRecord record, NodeName? target)
    {
        Ask(definition, record);
        if (target is { } name && board.IndexOf(name) is >= 0 and int node && !IsCounted(node))
        {
            Table.Take(definition, node);
            (_reserved[record.Name], _asked.Next) = (name, node);
        }
    }
}
