using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core.Placement.Constraints;

/// <summary>A service whose node a <see cref="GroupSearch"/> chooses.</summary>
/// <param name="Options">The cheapest first.</param>
internal sealed record GroupMember(ServiceName Service, IReadOnlyList<Constraint> Constraints, ImmutableArray<NodeOption> Options);

/// <summary>A node for a service and its cost. A null node leaves the service down.</summary>
internal readonly record struct NodeOption(NodeName? Node, Cost Cost);

/// <summary>Finds the nodes of the least <see cref="Cost"/> for services with constraints between them, by branch and bound.</summary>
/// <remarks>A running service moves only if another can run for that. rgmanager has no equivalent.</remarks>
/// <param name="members">The services that may be placed or moved, the most important first.</param>
/// <param name="fixedNodes">The nodes of the other services of the group.</param>
/// <param name="haveRoom">Tells whether services fit on a node together; null if all do.</param>
internal sealed class GroupSearch(
    ImmutableArray<GroupMember> members, IReadOnlyDictionary<ServiceName, NodeName?> fixedNodes,
    Func<IEnumerable<ServiceName>, NodeName, bool>? haveRoom)
{
    /// <summary>After trying this many options, the search returns the best result so far.</summary>
    public const int StepsMax = 20_000;

    private readonly Dictionary<ServiceName, int> _indexes = members.Index().ToDictionary(pair => pair.Item.Service, pair => pair.Index);
    private readonly NodeName?[] _nodes = new NodeName?[members.Length];
    private int _steps;

    /// <summary>True if the search ended at <see cref="StepsMax"/>, so that a better result may exist.</summary>
    public bool IsCutShort => _steps > StepsMax;

    /// <summary>The node of each member; null if no result was found. The search is iterative, because a group can be large.</summary>
    public Dictionary<ServiceName, NodeName?>? Run()
    {
        (Cost[] spent, Cost[] leastLeft) = (new Cost[members.Length + 1], new Cost[members.Length + 1]);
        for (int index = members.Length - 1; index >= 0; index--)
        {
            leastLeft[index] = leastLeft[index + 1].Plus(members[index].Options.Select(option => option.Cost).Min());
        }

        int[] tried = new int[members.Length + 1];
        NodeName?[]? best = null;
        Cost bestCost = default;
        for (int index = 0; index >= 0 && !IsCutShort;)
        {
            if (index == members.Length)
            {
                (best, bestCost) = ([.. _nodes], spent[index]);
                index--;
            }
            else if (tried[index] == members[index].Options.Length)
            {
                tried[index--] = 0;
            }
            else if (++_steps <= StepsMax)
            {
                NodeOption option = members[index].Options[tried[index]++];
                Cost cost = spent[index].Plus(option.Cost);
                if ((best is null || cost.Plus(leastLeft[index + 1]).CompareTo(bestCost) < 0) && Fits(index, option.Node))
                {
                    _nodes[index] = option.Node;
                    spent[++index] = cost;
                }
            }
        }

        return best?.Index().ToDictionary(pair => members[pair.Index].Service, pair => pair.Item);
    }

    /// <summary>Checks a node against the earlier members and the fixed services. Later members check against this one.</summary>
    private bool Fits(int index, NodeName? node)
    {
        foreach (Constraint constraint in members[index].Constraints)
        {
            if (_indexes.TryGetValue(constraint.Other, out int other)
                ? other < index && !(constraint.Allows(node, _nodes[other]) && IsAllowedBy(other, members[index].Service, node))
                : fixedNodes.TryGetValue(constraint.Other, out NodeName? there) && !constraint.Allows(node, there))
            {
                return false;
            }
        }

        return haveRoom is null || node is not { } shared || haveRoom(Sharing(index, shared), shared);
    }

    private IEnumerable<ServiceName> Sharing(int index, NodeName node) =>
        Enumerable.Range(0, index).Where(earlier => _nodes[earlier] == node).Append(index).Select(each => members[each].Service);

    private bool IsAllowedBy(int earlier, ServiceName service, NodeName? node)
    {
        foreach (Constraint constraint in members[earlier].Constraints)
        {
            if (constraint.Other == service && !constraint.Allows(_nodes[earlier], node))
            {
                return false;
            }
        }

        return true;
    }
}
