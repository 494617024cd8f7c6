namespace Quorate.Contracts.V1;

/// <summary>One service in <see cref="NodeInventory"/>.</summary>
public sealed record InventoryEntry
{
    public required ServiceName Service { get; init; }

    /// <summary>The newest epoch this executor has taken for the service.</summary>
    public required long Epoch { get; init; }

    public required bool IsRunning { get; init; }

    /// <summary>True while a non-critical or newly added resource is left stopped.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The subtrees that a partial service runs without, as <c>type:name</c>.</summary>
    public IReadOnlyList<string>? LeftStopped { get; init; }

    /// <summary>The resources, comma-separated, that an earlier release skipped when it started the service; null for none.</summary>
    public string? NotStarted { get; init; }

    /// <summary>A resource whose last status check failed the service; null for none.</summary>
    public string? FailedResource { get; init; }

    /// <summary>The report of an agent whose resource runs but is degraded; null for none.</summary>
    public string? Degradation { get; init; }

    /// <summary>True while an operation of that epoch has not ended.</summary>
    public required bool IsBusy { get; init; }

    /// <summary>Why the verification of a stop in progress is still polling; null otherwise.</summary>
    public string? StopWaitReason { get; init; }

    /// <summary>A <see cref="Contracts.CheckResult"/>; null unless the service runs on the node.</summary>
    public string? CheckResult { get; init; }

    /// <summary>From the end of the start until all request checks began to pass; null without any, or while one does not pass.</summary>
    public long? ServedAfterMilliseconds { get; init; }

    /// <summary>Whether the node treats the service as frozen.</summary>
    public bool? IsFrozen { get; init; }

    /// <summary>All facts of the service; null if the node knows none, and from 0.5.0.</summary>
    public IReadOnlyList<ResourceFact>? Facts { get; init; }
}
