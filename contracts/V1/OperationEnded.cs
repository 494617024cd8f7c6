namespace Quorate.Contracts.V1;

/// <summary>An executor's answer to <see cref="OperateService"/>, published; repeated unchanged when the operation is sent again.</summary>
public sealed record OperationEnded
{
    public required ServiceName Service { get; init; }

    public required long Epoch { get; init; }

    public required int Attempt { get; init; }

    public required NodeAction Action { get; init; }

    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    public required OperationOutcome Outcome { get; init; }

    /// <summary>When it ended, by the clock that counts the sequences of this node's inventories: only a later one knows of it. Milliseconds; 0 where the node does not say.</summary>
    public long EndedAt { get; init; }

    /// <summary>True when some resource of the service runs here now, as its monitors say; null when that is not known.</summary>
    public bool? IsRunning { get; init; }

    /// <summary>The resource that failed, as <c>type:name</c>.</summary>
    public string? Resource { get; init; }

    /// <summary>
    /// The exit code of the action that failed, where it ended by itself. None for a stop that is not proven: there a stop and a monitor speak,
    /// and <see cref="Detail"/> says which said what.
    /// </summary>
    public int? ExitCode { get; init; }

    /// <summary>What happened, in words a person can act on.</summary>
    public string Detail { get; init; } = "";

    /// <summary>True for a failed stop in which an action or the verification ran out of time. The scheduler repeats the stop.</summary>
    public bool IsVerificationTimedOut { get; init; }

    /// <summary>True for a failed stop of a resource with <c>self_fence</c>. The scheduler fences the node if it has a device.</summary>
    public bool RequestsFencing { get; init; }

    /// <summary>After a successful condstart: the subtrees that the service runs without, as <c>type:name</c>; null for none.</summary>
    public IReadOnlyList<string>? LeftStopped { get; init; }

    /// <summary>A <see cref="Contracts.CheckResult"/>; null unless the service runs on the node.</summary>
    public string? CheckResult { get; init; }

    /// <summary>All facts of the service; null if the node knows none, and from 0.5.0.</summary>
    public IReadOnlyList<ResourceFact>? Facts { get; init; }

    /// <summary>When a <see cref="PreparedStart"/> ended, by the node's time of day, for the history. Otherwise null.</summary>
    public DateTimeOffset? TakenOverAt { get; init; }
}
