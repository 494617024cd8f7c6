namespace Quorate.Contracts.V1;

/// <summary>One action of a resource agent. The node has masked secrets and removed control characters from the output.</summary>
public sealed record AgentRun
{
    /// <summary>Identifies the run, so that a duplicate report is stored once.</summary>
    public required string Id { get; init; }

    public required ServiceName Service { get; init; }

    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary><c>start</c>, <c>stop</c>, <c>status</c> (also for OCF's <c>monitor</c>), or another action of the agent.</summary>
    public required string Action { get; init; }

    public required NodeName Node { get; init; }

    /// <summary>The epoch of the node's latest operation on the service.</summary>
    public required long Epoch { get; init; }

    /// <summary>When the action ended, by the node's clock.</summary>
    public required DateTimeOffset At { get; init; }

    public long DurationMilliseconds { get; init; }

    /// <summary>0 for a success and 1 for a failure; more if the report covers repetitions of a failed check.</summary>
    public required int Failures { get; init; }

    /// <summary>Null if the agent did not exit by itself, or if the failure is a stop that could not be verified.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The result in one line, such as <c>start of script:app returned 1 (generic error)</c>.</summary>
    public required string Summary { get; init; }

    /// <summary>The last lines of standard output.</summary>
    public required IReadOnlyList<string> Stdout { get; init; }

    /// <summary>The last lines of standard error.</summary>
    public required IReadOnlyList<string> Stderr { get; init; }

    /// <summary>True if earlier lines were omitted.</summary>
    public bool IsTruncated { get; init; }
}
