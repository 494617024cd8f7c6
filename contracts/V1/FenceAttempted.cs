namespace Quorate.Contracts.V1;

/// <summary>The result of one run of a fence agent. The quorum service publishes it, and the scheduler stores it for queries.</summary>
public sealed record FenceAttempted : IEvent
{
    public required NodeName Node { get; init; }

    public required Incarnation Incarnation { get; init; }

    /// <summary>The number of the pass through the node's fence methods, from 1.</summary>
    public required int Round { get; init; }

    /// <summary><c>method/@name</c>.</summary>
    public required string Method { get; init; }

    /// <summary><c>fencedevice/@name</c>.</summary>
    public required string Device { get; init; }

    /// <summary>The program, such as <c>fence_ipmilan</c>.</summary>
    public required string Agent { get; init; }

    /// <summary><c>off</c>, <c>status</c> or <c>on</c>.</summary>
    public required string Action { get; init; }

    /// <summary><c>done isOff isOn failed timedOut unstartable</c>.</summary>
    public required string Outcome { get; init; }

    /// <summary>The end of the agent's output, or the reason that it could not run. Contains no passwords; may be empty.</summary>
    public required string Detail { get; init; }

    /// <summary>When it began, by the clock of the replica that ran it.</summary>
    public required DateTimeOffset At { get; init; }

    public required long DurationMilliseconds { get; init; }

    /// <summary>The quorum replica that ran it.</summary>
    public required string Replica { get; init; }
}
