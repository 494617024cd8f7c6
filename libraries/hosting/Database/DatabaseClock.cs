namespace Quorate.Hosting.Database;

/// <summary>The time of day of the database server, continued on this machine's monotonic clock.</summary>
/// <remarks>
/// Stored times are compared by other processes than their writer, so all must use one clock. Until PostgreSQL has responded, and with
/// SQLite, this is the machine's own.
/// </remarks>
/// <param name="machine">This machine's clocks.</param>
internal sealed class DatabaseClock(TimeProvider machine) : TimeProvider
{
    /// <summary>Smaller differences are not followed, so that the time rarely steps back.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    private volatile Reading? _last;

    /// <summary>How far this machine's own time of day is ahead.</summary>
    public TimeSpan Offset => machine.GetUtcNow() - GetUtcNow();

    public override long TimestampFrequency => machine.TimestampFrequency;

    public override long GetTimestamp() => machine.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _last is { } last ? last.Time + GetElapsedTime(last.Timestamp) : machine.GetUtcNow();

    /// <summary>Takes the server's time from a response that has just arrived.</summary>
    /// <param name="server">The time.</param>
    /// <param name="askedAt">The timestamp before the statement.</param>
    public void Observe(DateTimeOffset server, long askedAt)
    {
        // The server read its clock at some instant of the round trip.
        (DateTimeOffset now, TimeSpan roundTrip) = (GetUtcNow(), GetElapsedTime(askedAt));
        bool agrees = now >= server - Tolerance && now <= server + roundTrip + Tolerance;
        _last = agrees ? _last ?? new(now, GetTimestamp()) : new(server, GetTimestamp());
    }

    private sealed record Reading(DateTimeOffset Time, long Timestamp);
}
