namespace Quorate.Contracts.Views;

/// <summary>A service on which a configuration change has not taken effect.</summary>
public sealed record RolloutServiceView
{
    public required ServiceName Name { get; init; }

    /// <summary>True if the service, or one of its resources, failed. False while it is in progress or waits.</summary>
    public required bool HasFailed { get; init; }

    public required string Reason { get; init; }
}
