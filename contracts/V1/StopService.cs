using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>
/// Stop the service until a node joins or leaves, or until it is enabled, like <c>clusvcadm -s</c>. The response is
/// <see cref="CommandAnswered"/>.
/// </summary>
public sealed record StopService : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <inheritdoc/>
    public NodeName? Node { get; init; }

    /// <summary>True keeps the service stopped until it is enabled, even if nodes join or leave.</summary>
    [JsonConverter(typeof(OptionalFlagConverter))]
    public bool Hold { get; init; }
}
