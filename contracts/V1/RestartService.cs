using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>
/// Stop the service and start it on the same node, like <c>clusvcadm -R</c>. The response is <see cref="CommandAnswered"/>.
/// </summary>
public sealed record RestartService : IServiceCommand
{
    /// <inheritdoc/>
    public required string RequestId { get; init; }

    /// <inheritdoc/>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <inheritdoc/>
    public required ServiceName Service { get; init; }

    /// <inheritdoc/>
    public NodeName? Node { get; init; }

    /// <summary>For a whole clone: true restarts one instance at a time, and switches over before that of the primary.</summary>
    [JsonConverter(typeof(OptionalFlagConverter))]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRolling { get; init; }

    /// <summary>Restarts only this resource and those that depend on it. It is given as <c>type:name</c>, or by a unique name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Resource { get; init; }
}
