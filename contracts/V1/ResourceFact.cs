namespace Quorate.Contracts.V1;

/// <summary>
/// Something that an owner has learned about a resource and that every later owner needs. The owner reports all facts of a service, the
/// scheduler stores them with the service, and each operation hands them to its node.
/// </summary>
public sealed record ResourceFact
{
    /// <summary>The resource, as <c>type:name</c>.</summary>
    public required string Resource { get; init; }

    /// <summary>Unique within the resource; up to 32 characters.</summary>
    public required string Name { get; init; }

    /// <summary>From 1 to 128 characters.</summary>
    public required string Value { get; init; }
}
