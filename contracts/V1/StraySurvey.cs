namespace Quorate.Contracts.V1;

/// <summary>The result of a node's periodic search for copies outside cluster control. A service in neither list is undecided.</summary>
public sealed record StraySurvey
{
    public required IReadOnlyList<StrayCopy> Found { get; init; }

    /// <summary>The services of which the node has no such copy.</summary>
    public required IReadOnlyList<ServiceName> Absent { get; init; }
}
