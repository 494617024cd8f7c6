using Quorate.Contracts.V1;

namespace Quorate.Executor.Core.Operations;

/// <summary>How running a tree ended.</summary>
public sealed record OperationResult
{
    public required OperationOutcome Outcome { get; init; }

    /// <summary>What the monitors say; null when not known.</summary>
    public bool? IsRunning { get; init; }

    /// <summary>The first resource that failed, as <c>type:name</c>.</summary>
    public string? Resource { get; init; }

    /// <summary>The exit code of its action that failed, where that ended by itself; none for a stop that is not proven.</summary>
    public int? ExitCode { get; init; }

    /// <summary>What happened, in words.</summary>
    public string Detail { get; init; } = "";

    /// <summary>True for a failed stop in which an action or the verification ran out of time. The scheduler repeats the stop.</summary>
    public bool IsVerificationTimedOut { get; init; }

    /// <summary>True for a failed stop of a resource with <c>self_fence</c>. The scheduler fences the node if it has a device.</summary>
    public bool RequestsFencing { get; init; }

    /// <inheritdoc cref="OperationEnded.LeftStopped"/>
    public IReadOnlyList<string>? LeftStopped { get; init; }

    /// <summary>The refusal of an operation that needs a running service.</summary>
    public static OperationResult NotRunningHere => Refused("it does not run here");

    /// <summary>The operation has changed nothing.</summary>
    public static OperationResult Refused(string reason) => new() { Outcome = OperationOutcome.Refused, Detail = reason };

    public static OperationResult Succeeded(bool? isRunning, string detail) =>
        new() { Outcome = OperationOutcome.Succeeded, IsRunning = isRunning, Detail = detail };
}
