namespace Quorate.Contracts.Views;

/// <summary>Something that services depend on, and that differs between their nodes or cannot be compared.</summary>
public sealed record DifferenceView
{
    public required IReadOnlyList<ServiceName> Services { get; init; }

    /// <summary><c>file</c>, <c>package</c>, <c>user</c>, <c>group</c>, or <c>membership</c> for the groups of a user.</summary>
    public required string Kind { get; init; }

    public required string Name { get; init; }

    /// <summary>By node: a version, an id, <c>variant N</c> for the content of a file, <c>missing</c>, or why it was not read.</summary>
    public required IReadOnlyDictionary<string, string> Nodes { get; init; }

    public required string Text { get; init; }
}
