namespace Quorate.Contracts.Views;

/// <summary>The simulated outcome for one service.</summary>
public sealed record SimulatedServiceView
{
    public required ServiceName Name { get; init; }

    /// <summary>The current state.</summary>
    public required ServiceState State { get; init; }

    /// <summary>The node where the service is or may be running; null if none.</summary>
    public NodeName? Owner { get; init; }

    /// <summary>
    /// One of <c>stay start move migrate restart adjust stop wait none</c>. <c>adjust</c> reconfigures the service in place, <c>wait</c>
    /// depends on an external event such as fencing, and <c>none</c> leaves it stopped.
    /// </summary>
    public required string Action { get; init; }

    /// <summary>The node that would run the service; null if none.</summary>
    public NodeName? Node { get; init; }

    /// <summary>The failover domain score of that node: <c>best better good illegal</c>; null without a node.</summary>
    public string? Score { get; init; }

    /// <summary>The reason for the action.</summary>
    public required string Reason { get; init; }

    /// <summary>The score and objection of each node, in configuration order.</summary>
    public required IReadOnlyList<NodeScoreView> Nodes { get; init; }

    /// <summary>The operations on its resources, in order; null unless a configuration was submitted.</summary>
    public IReadOnlyList<ResourceOperationView>? Operations { get; init; }

    /// <summary>Why the running service would not follow the configuration yet, for example because it is frozen; otherwise null.</summary>
    public string? WaitReason { get; init; }

    /// <summary>
    /// True if the submitted configuration does not change the service, and its action is also due without it. False for <c>stay</c>.
    /// </summary>
    public bool IsUnrelated { get; init; }
}
