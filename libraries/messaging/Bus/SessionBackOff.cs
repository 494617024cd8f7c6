namespace Quorate.Hosting.Bus;

/// <summary>Decides how soon a process gives up a session whose sends are not confirmed.</summary>
/// <remarks>
/// A new session costs the brokers handshakes and replicated declarations. If they are only slow, sessions that are replaced at a fixed
/// rate keep them overloaded. So the times double with each replacement, until nothing has failed for <see cref="CalmTime"/>.
/// </remarks>
internal sealed class SessionBackOff(TimeProvider time)
{
    public static readonly TimeSpan CalmTime = TimeSpan.FromSeconds(30);

    /// <summary>The longest failure time must stay well below the bus grace period.</summary>
    private const int DoublingsMax = 2;

    private static readonly TimeSpan FirstFailureTime = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan FirstRenewalInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private int _replacements;
    private long _failedAt;
    private long? _renewedAt;

    public static TimeSpan FailureTimeMax => FirstFailureTime * (1 << DoublingsMax);

    /// <summary>A session is broken when all of its sends fail for this long.</summary>
    public TimeSpan FailureTime => FirstFailureTime * Factor;

    private int Factor => 1 << Math.Clamp(Volatile.Read(ref _replacements) - 1, 0, DoublingsMax);

    /// <summary>Records a failed send or connection attempt.</summary>
    public void Failed()
    {
        lock (_lock)
        {
            _replacements = time.GetElapsedTime(_failedAt) >= CalmTime ? 0 : _replacements;
            _failedAt = time.GetTimestamp();
        }
    }

    public void Replaced()
    {
        lock (_lock)
        {
            Failed();
            _replacements = Math.Min(_replacements + 1, DoublingsMax + 1);
        }
    }

    /// <summary>True if a single failed send may replace the session now.</summary>
    public bool TryRenew()
    {
        lock (_lock)
        {
            if (_renewedAt is { } at && time.GetElapsedTime(at) < FirstRenewalInterval * Factor)
            {
                return false;
            }
            _renewedAt = time.GetTimestamp();
            return true;
        }
    }
}
