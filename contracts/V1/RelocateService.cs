using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>
/// Move the service to <see cref="Node"/> or the best other node, like <c>clusvcadm -r</c>. If no other node can start it, the service
/// returns to its owner. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record RelocateService : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <inheritdoc/>
    public NodeName? Node { get; init; }

    /// <summary>The older form of <see cref="BanService"/>: the service is kept off this node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeName? Ban { get; init; }

    /// <summary>For how long the ban lasts; null until it is lifted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? BanSeconds { get; init; }

    /// <summary>The older form of <see cref="UnbanService"/>: the service may run on this node again.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodeName? Unban { get; init; }

    /// <summary>True to accept a node on which the service's verification fails.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? IsForced { get; init; }
}
