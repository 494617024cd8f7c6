namespace Quorate.Contracts.Views;

/// <summary>For how much of a period a service worked. From <c>GET /api/availability</c>.</summary>
public sealed record AvailabilityView
{
    public required ServiceName Service { get; init; }

    /// <summary>The start of the period, or the service's first start if that is later.</summary>
    public required DateTimeOffset From { get; init; }

    public required DateTimeOffset To { get; init; }

    /// <summary>The part of the known time in which it worked, from 0 to 1; null if no time is known.</summary>
    public double? Share { get; init; }

    public required double PlannedSeconds { get; init; }

    public required double UnplannedSeconds { get; init; }

    public required double UnknownSeconds { get; init; }

    /// <summary>The number of planned and unplanned outages.</summary>
    public required int Interruptions { get; init; }

    /// <summary>The newest 1,000, oldest first; null unless one service was requested.</summary>
    public IReadOnlyList<OutageView>? Outages { get; init; }
}
