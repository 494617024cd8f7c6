using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Placement;
using Quorate.Tests.Unit.Scheduler;

namespace Quorate.Tests.Unit.Clones;

/// <summary>Nodes a, b and c under the real planner and workflows. Every operation ends in the round after its order.</summary>
internal sealed class ClonedCluster
{
    public const string Database = "<clone name='db' promotable='1'><ocf name='pg' agent='heartbeat:pgsqlms'/></clone>";

    private readonly HashSet<string> _old;

    public ClonedCluster(string rm, params string[] old)
    {
        _old = [.. old];
        Cluster = new Cluster("a", "b", "c").InForce(1, rm);
        Cluster.Attributes = AttributeTable.Empty;
        Array.ForEach(["a", "b", "c"], Register);
    }

    public Cluster Cluster { get; }

    /// <summary>The finished operations, such as "start primary:db a".</summary>
    public List<string> Operations { get; } = [];

    /// <summary>Operations that fail, in the form of <see cref="Operations"/>.</summary>
    public HashSet<string> Failing { get; } = [];

    public Action<string> OnOperation { get; set; } = _ => { };

    public string? this[string service] => Cluster[service] is { State: ServiceState.Started } record ? record.Owner?.Value : null;

    public ClonedCluster Set(string node, string name, string? value, bool untilReboot = false)
    {
        NodeAttributeValue change = new() { Node = new(node), Name = name, Value = value, UntilReboot = untilReboot };
        Cluster.Attributes = Cluster.Attributes!.With([change], Cluster.Membership);
        return this;
    }

    public ClonedCluster Scores(string? a, string? b, string? c) =>
        Set("a", "master-pg", a).Set("b", "master-pg", b).Set("c", "master-pg", c);

    public ClonedCluster Start() => Settle(new PlacementEvent.QuorumFormed());

    public ClonedCluster Lose(string node)
    {
        Cluster.Node(node, NodeState.Fenced);
        return Settle(Cluster.Down(node));
    }

    public ClonedCluster Return(string node)
    {
        Cluster.Node(node, NodeState.Online, life: 2);
        Register(node);
        return Settle(Cluster.Up(node));
    }

    /// <summary>The node joins now, and its first inventory is still on its way.</summary>
    public ClonedCluster ReturnUnreported(string node)
    {
        Cluster.Node(node, NodeState.Online, life: 2).Since[node] = Cluster.Now;
        return Settle(Cluster.Up(node));
    }

    public ClonedCluster Settle(PlacementEvent? cause = null)
    {
        Operations.Clear();
        for (int round = 0; round < 100; round++, cause = null)
        {
            if (!Step(cause ?? new PlacementEvent.Sweep()))
            {
                return this;
            }
        }

        throw new InvalidOperationException($"the services do not come to rest: {string.Join(", ", Operations.TakeLast(10))}");
    }

    private bool Step(PlacementEvent cause)
    {
        bool hasMoved = false;
        foreach (ServicePlan plan in Cluster.Plan(cause).Services)
        {
            hasMoved |= Cluster.Keep(plan.Service.Value, Lifecycle.Apply(Cluster.Situation(plan.Service.Value), plan)).IsChanged;
        }

        foreach (ServiceRecord record in Cluster.Records.Values.Where(record => record.Pending is { AwaitedDependents: null }).ToList())
        {
            PendingOperation order = record.Pending!;
            string operation = $"{order.Action.ToString().ToLowerInvariant()} {record.Name} {order.Node}";
            bool fails = Failing.Contains(operation);
            Operations.Add(operation);
            OnOperation(operation);
            Cluster.Ends(
                record.Name.Value, fails ? OperationOutcome.Failed : OperationOutcome.Succeeded,
                order.Action == NodeAction.Receive ? null : order.Action is NodeAction.Stop or NodeAction.Migrate == fails);
            hasMoved = true;
        }

        return hasMoved;
    }

    public void Register(string node)
    {
        if (!_old.Contains(node))
        {
            Incarnation incarnation = Cluster.Membership.OnlineIncarnation(new(node))!.Value;
            Cluster.Attributes = Cluster.Attributes!.Take(new(node), incarnation, [], Cluster.Membership);
        }
    }
}
