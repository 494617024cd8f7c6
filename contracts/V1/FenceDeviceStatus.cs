namespace Quorate.Contracts.V1;

/// <summary>Whether a fence device responds for one node.</summary>
public sealed record FenceDeviceStatus
{
    public required NodeName Node { get; init; }

    public required string Device { get; init; }

    /// <summary>Null if the agent offers no check.</summary>
    public bool? IsUp { get; init; }

    /// <summary>The problem, without secrets; null if there is none.</summary>
    public string? Reason { get; init; }
}
