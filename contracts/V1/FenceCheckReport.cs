namespace Quorate.Contracts.V1;

/// <summary>The result of a check that <see cref="RequestMembership.FenceCheck"/> requested.</summary>
public sealed record FenceCheckReport
{
    /// <summary>The requests that this check covers.</summary>
    public required IReadOnlyList<string> Requests { get; init; }

    public required IReadOnlyList<FenceDeviceStatus> Devices { get; init; }
}
