namespace Quorate.Contracts.Views;

/// <summary>The recent history of nodes and services, from <c>GET /api/timeline</c>.</summary>
public sealed record TimelineView
{
    public required DateTimeOffset From { get; init; }

    public required DateTimeOffset To { get; init; }

    /// <summary>True if <see cref="From"/> is later than requested because the range holds too many changes.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>The states of nodes, and of the services on them. A period can begin before <see cref="From"/>.</summary>
    public required IReadOnlyList<PeriodView> Periods { get; init; }

    /// <summary>The node losses, oldest first.</summary>
    public required IReadOnlyList<FailoverView> Failovers { get; init; }
}
