namespace Quorate.Contracts.V1;

/// <summary>Something on a node that services depend on. It has no content of a file.</summary>
public sealed record DependencyDigest
{
    /// <summary><c>file</c>, <c>package</c>, <c>user</c>, <c>group</c>, or <c>membership</c> for the groups of a user.</summary>
    public required string Kind { get; init; }

    public required string Name { get; init; }

    /// <summary>A version, an id, group names, or a digest. Digests are comparable only among the responses to one query.</summary>
    public required string Value { get; init; }

    /// <summary>The digest of a file without its comments, and without the node's own name and addresses.</summary>
    public string? Likeness { get; init; }

    /// <summary>The permission bits of a file.</summary>
    public int? Mode { get; init; }

    /// <summary>Of a file, as <c>USER:GROUP</c>. An id without a name is given as its number.</summary>
    public string? Owner { get; init; }

    /// <summary>Why the file was not read.</summary>
    public string? Problem { get; init; }

    public IReadOnlyList<ServiceName> Services { get; init; } = [];
}
