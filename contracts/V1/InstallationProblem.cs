namespace Quorate.Contracts.V1;

/// <summary>A reason why a resource may not start on a node.</summary>
public sealed record InstallationProblem
{
    public required ServiceName Service { get; init; }

    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    public required string Reason { get; init; }

    /// <summary>True if software is missing; false if the agent rejects the configuration or did not finish.</summary>
    public required bool IsCertain { get; init; }

    /// <summary>True if the resource would start, but without the data that it has on another node.</summary>
    public bool IsLocalData { get; init; }
}
