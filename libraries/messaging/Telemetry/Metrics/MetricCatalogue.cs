using System.Collections.Immutable;

namespace Quorate.Hosting.Telemetry.Metrics;

/// <summary>Every metric of every service, once. What is not in here cannot be measured, and docs/monitoring.md tells all that is.</summary>
public static class MetricCatalogue
{
    /// <summary>Numbered messages, counted when the transaction that raises them has committed.</summary>
    public static readonly MetricDefinition MessagesRaised = new(
        "quorate.messages_raised", MetricKind.Counter, "{message}", "Numbered messages raised by this process", ["number", "component", "severity"]);

    /// <summary>Transitions of services. A service's name is a label: names come from cluster.conf alone, no message can add one.</summary>
    public static readonly MetricDefinition Transitions = new(
        "quorate.transitions", MetricKind.Counter, "{transition}", "Transitions of services from one state to another, stored by this process",
        ["from", "to", "service"]);

    /// <summary>Runs of resource agents. The type is the resource's, <c>ip</c>, and not its name: there are fewer of them.</summary>
    public static readonly MetricDefinition AgentDuration = new(
        "quorate.agent_duration", MetricKind.Histogram, "s", "Duration of resource agent actions", ["type", "action", "outcome"])
    {
        Bounds = [0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300, 600],
    };

    /// <summary>Whether leases are extended without the database.</summary>
    public static readonly MetricDefinition Failsafe = new(
        "quorate.failsafe", MetricKind.Gauge, "", "1 while leases are extended without the database, 0 otherwise", []);

    /// <summary>The size of a node's confirmed replica set.</summary>
    public static readonly MetricDefinition FailsafeReplicas = new(
        "quorate.failsafe_replicas", MetricKind.Gauge, "{replica}", "Quorum replicas that may extend the lease of a node", ["node"]);

    /// <summary>The results of the periodic fence device checks.</summary>
    public static readonly MetricDefinition FenceWarnings = new(
        "quorate.fence_warnings", MetricKind.Gauge, "{warning}", "Warnings from the checks of fence devices", []);

    /// <summary>What is left of leases.</summary>
    public static readonly MetricDefinition LeaseMargin = new(
        "quorate.lease_margin", MetricKind.Gauge, "s",
            "Time until the lease of a node expires; negative if services are kept running after expiry", ["node"]);

    /// <summary>The ttl, so that alert rules need no threshold of their own.</summary>
    public static readonly MetricDefinition LeaseTime = new("quorate.lease_time", MetricKind.Gauge, "s", "The length of a lease (ttl)", []);

    /// <summary>Messages in the broker's queues.</summary>
    public static readonly MetricDefinition QueueDepth = new(
        "quorate.queue_depth", MetricKind.Gauge, "{message}", "Messages waiting for delivery in a broker queue", ["queue"]);

    /// <summary>Messages that failed.</summary>
    public static readonly MetricDefinition MessagesParked = new(
        "quorate.messages_parked", MetricKind.Gauge, "{message}", "Parked (dead-lettered) messages, by queue or outbox", ["queue"]);

    /// <summary>The oldest row of an outbox.</summary>
    public static readonly MetricDefinition OutboxAge = new(
        "quorate.outbox_age", MetricKind.Gauge, "s", "Age of the oldest message that is committed and not yet sent; 0 when all are sent", ["outbox"]);

    /// <summary>The rows of an outbox.</summary>
    public static readonly MetricDefinition OutboxWaiting = new(
        "quorate.outbox_waiting", MetricKind.Gauge, "{message}", "Messages that are committed and not yet sent", ["outbox"]);

    /// <summary>Services by state, each state always there.</summary>
    public static readonly MetricDefinition Services = new(
        "quorate.services", MetricKind.Gauge, "{service}", "Services in a state", ["state"]);

    /// <summary>One series for each service and value of health.</summary>
    public static readonly MetricDefinition ServiceHealth = new(
        "quorate.service_health", MetricKind.Gauge, "", "1 for the current health of a service, 0 for the others", ["service", "health"]);

    /// <summary>One series for each clone, role and value of health.</summary>
    public static readonly MetricDefinition CloneMembers = new(
        "quorate.clone_members", MetricKind.Gauge, "{service}", "Instances or primaries of a clone with a health",
        ["clone", "role", "health"]);

    /// <summary>One series for each node.</summary>
    public static readonly MetricDefinition NodeFlapping = new(
        "quorate.node_flapping", MetricKind.Gauge, "", "1 while a node is flapping, 0 while it is not", ["node"]);

    /// <summary>Nodes by state, each state always there.</summary>
    public static readonly MetricDefinition Nodes = new(
        "quorate.nodes", MetricKind.Gauge, "{node}", "Nodes in a state", ["state"]);

    /// <summary>Whether leases are granted at all.</summary>
    public static readonly MetricDefinition Quorate = new(
        "quorate.quorate", MetricKind.Gauge, "", "1 while the cluster is quorate, 0 while it is not", []);

    /// <summary>The age of a scheduler's newest confirmation.</summary>
    public static readonly MetricDefinition StatusAge = new(
        "quorate.status_age", MetricKind.Gauge, "s", "Time since a quorum replica confirmed the cluster state", []);

    /// <summary>One series each for fresh, stale and unknown.</summary>
    public static readonly MetricDefinition StatusFreshness = new(
        "quorate.status_freshness", MetricKind.Gauge, "", "1 for the current freshness of the cluster state, 0 for the others", ["state"]);

    /// <summary>One series for each current problem of the control plane.</summary>
    public static readonly MetricDefinition ServerProblem = new(
        "quorate.server_problem", MetricKind.Gauge, "", "1 while the control plane has this problem", ["server", "kind", "severity"]);

    public static readonly MetricDefinition Finding = new(
        "quorate.finding", MetricKind.Gauge, "", "1 while the cluster has this warning or critical finding",
        ["code", "severity", "subject"]);

    /// <summary>All of them, by name.</summary>
    public static ImmutableArray<MetricDefinition> All { get; } =
    [
        AgentDuration, CloneMembers, Failsafe, FailsafeReplicas, FenceWarnings, Finding, LeaseMargin, LeaseTime,
        MessagesParked, MessagesRaised, NodeFlapping, Nodes, OutboxAge, OutboxWaiting, Quorate, QueueDepth, ServerProblem,
        ServiceHealth, Services, StatusAge, StatusFreshness, Transitions,
    ];
}
