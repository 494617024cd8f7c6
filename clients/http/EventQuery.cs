namespace Quorate.Client;

/// <summary>Selects the events of <see cref="QuorateHttpClient.FollowEventsAsync"/>.</summary>
public sealed record EventQuery
{
    /// <summary>Only the events of this service; null for all events.</summary>
    public string? Service { get; init; }

    /// <summary>Begin after this position: an event's id, or the result of <see cref="QuorateHttpClient.GetEventPositionAsync"/>.</summary>
    public string? After { get; init; }

    /// <summary>Without <see cref="After"/>, begin with this many past events, up to 999.</summary>
    public int Last { get; init; }

    /// <summary>
    /// For how long to try to resume an interrupted stream. The default is 5 minutes; <see cref="TimeSpan.MaxValue"/> tries until the
    /// enumeration is cancelled.
    /// </summary>
    public TimeSpan ReconnectTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
