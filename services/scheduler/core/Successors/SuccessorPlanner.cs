using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Successors;

/// <summary>Chooses as a service's successor the node on which the planner would start it if its owner were fenced now.</summary>
/// <param name="situation">With all services.</param>
internal sealed class SuccessorPlanner(PlacementSituation situation)
{
    private readonly SuccessorRules _rules = new(situation);

    /// <summary>The withdrawal of a successor that is no longer permitted; null if it is. This scores no node.</summary>
    public ServiceEvent.SuccessorChosen? FindWithdrawal(ServiceRecord record) => record.Successor is { Withdrawal: null } successor
        && (_rules.ObjectionTo(record) ?? (situation.Membership.IsAvailable(successor.Node) ? null : $"{successor.Node} is not available"))
            is { } reason ? new(null, reason) : null;

    /// <summary>The changes for the started services of one online owner.</summary>
    public List<(ServiceName Service, ServiceEvent.SuccessorChosen Choice)> Plan(NodeName owner, IReadOnlyList<ServiceRecord> records)
    {
        Dictionary<ServiceName, string?> objections = records.ToDictionary(record => record.Name, _rules.ObjectionTo);
        Lazy<PlacementState> state = new(() => StateWithout(owner, name => objections.GetValueOrDefault(name, "") is null));
        List<(ServiceName, ServiceEvent.SuccessorChosen)> changes = [];

        // Those that keep their successor go first, so that the others see their load.
        foreach (ServiceRecord record in records.Where(record => record.Successor is null or { Withdrawal: null, TakenAt: null })
            .OrderBy(record => record.Successor is null).ThenBy(record => situation.Configuration.PositionOf(record.Name)))
        {
            ServiceEvent.SuccessorChosen choice = objections[record.Name] is { } reason ? new(null, reason) : Choose(state.Value, record);
            if (IsChange(record, choice))
            {
                changes.Add((record.Name, choice));
            }
        }

        return changes;
    }

    private bool IsChange(ServiceRecord record, ServiceEvent.SuccessorChosen choice) => (record.Successor, choice.Node) switch
    {
        (null, null) => choice.Reason != (record.NoSuccessorReason ?? SuccessorRules.NoDevice),
        ({ } successor, not null) => successor.ConfigurationDigest != situation.Configuration.Digest,
        _ => true,
    };

    private PlacementState StateWithout(NodeName owner, Predicate<ServiceName> isEligible) => new(situation with
    {
        Membership = new(
            situation.Membership.Generation, isQuorate: true,
            situation.Membership.Nodes.Select(node => node.Name == owner ? node with { State = NodeState.Fenced } : node)),
        Services = [.. situation.Services.Select(record => isEligible(record.Name) ? record with { Successor = null } : record)],
    });

    private ServiceEvent.SuccessorChosen Choose(PlacementState state, ServiceRecord record)
    {
        ServiceContext context = new(
            state, record with { Successor = null }, situation.Configuration.ServicesByName[record.Name], new PlacementEvent.Sweep());
        if (state.Held.WaitOf(context.Record, context.Definition) is { } wait)
        {
            return new(null, wait);
        }

        if (context.BestNode(isLastResort: false) is not { } best)
        {
            return new(null, "no other node can run it");
        }

        // Load alone changes no successor.
        NodeName node = record.Successor?.Node ?? best;
        string? objection = context.CanTake(node) && NodeScorers.DifferOnlyInLoad(context, state.IndexOf(node), state.IndexOf(best))
            ? _rules.ObjectionToSuccessor(node) : $"{best} has become the better successor";
        state.Place(node, context.Definition, context.Record);
        return objection is null ? new(node, "") : new(null, objection);
    }
}
