namespace Quorate.Contracts.V1;

/// <summary>One active resource in <see cref="CopyFinding"/>.</summary>
public sealed record FoundResource
{
    /// <summary>As <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary>True if only a user's script or agent says so. A hook script always reports "running".</summary>
    public bool MayBeHook { get; init; }

    /// <summary>True if it still reported "running" after the node had stopped it as a stray.</summary>
    public bool SurvivedStop { get; init; }
}
