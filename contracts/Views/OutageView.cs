namespace Quorate.Contracts.Views;

/// <summary>A time in which a service did not work, or is not known to have worked.</summary>
public sealed record OutageView
{
    /// <summary><c>planned</c>, <c>unplanned</c> or <c>unknown</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>The last evidence that it worked.</summary>
    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>Null while it lasts.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    public required string Cause { get; init; }
}
