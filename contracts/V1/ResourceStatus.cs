namespace Quorate.Contracts.V1;

/// <summary>The state of a resource, according to the latest action of its agent.</summary>
public sealed record ResourceStatus
{
    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary><c>starting</c>, <c>started</c>, <c>degraded</c>, <c>stopping</c>, <c>stopped</c> or <c>failed</c>.</summary>
    public required string State { get; init; }

    /// <summary>When the last status check ended, by the node's clock.</summary>
    public DateTimeOffset? LastCheckAt { get; init; }
}
