using Quorate.Contracts.V1;

namespace Quorate.Contracts.Views;

/// <summary>The failure behind the state of a service, and what to expect and do.</summary>
public sealed record DiagnosisView
{
    /// <summary>The most relevant recent failure; null if none is stored.</summary>
    public AgentRun? Failure { get; init; }

    /// <summary>True if the service has not recovered from <see cref="Failure"/>.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>Other failures of the same incident: the latest for each node, resource and action.</summary>
    public required IReadOnlyList<AgentRun> Related { get; init; }

    /// <summary>What the cluster does next, as a sentence.</summary>
    public required string Next { get; init; }

    /// <summary>The earliest time of that step; null if it is not scheduled.</summary>
    public DateTimeOffset? NextAt { get; init; }

    /// <summary>Commands that help, the most useful first.</summary>
    public required IReadOnlyList<RemedyView> Remedies { get; init; }
}
