using Quorate.Contracts.V1;

namespace Quorate.Contracts.Views;

/// <summary>Recent agent output of a service from all nodes.</summary>
public sealed record ServiceLogsView
{
    public required ServiceName Service { get; init; }

    /// <summary>Oldest first.</summary>
    public required IReadOnlyList<AgentRun> Runs { get; init; }
}
