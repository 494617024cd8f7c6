using System.Collections.Concurrent;
using System.Globalization;

namespace Quorate.Hosting.Processes;

/// <summary>Feeds systemd's watchdog for as long as every loop of the process ends its rounds.</summary>
/// <remarks>
/// A round that fails has ended too, so an outage of the database or the bus restarts nothing. Time is counted in feedings, and so
/// passes more slowly for a process that is starved or suspended.
/// </remarks>
/// <param name="interval">The time between two calls of <see cref="FindOverdue"/>, unless it is shortened.</param>
internal sealed class LoopWatchdog(TimeSpan interval)
{
    public const string TimeoutVariable = "WATCHDOG_USEC";
    public const string ProcessVariable = "WATCHDOG_PID";

    /// <summary>In a container without systemd: a file that is rewritten instead.</summary>
    public const string FileVariable = "QUORATE_WATCHDOG_FILE";

    /// <summary>Longer than the timeouts of a round together, apart from those that depend on the lease.</summary>
    public static readonly TimeSpan RoundMax = TimeSpan.FromMinutes(2);

    /// <summary>On a slow database, each statement of a round can take a lease.</summary>
    public const int LeasesPerRound = 40;

    private const int FeedingsPerTimeout = 8;

    /// <summary>An operator who raises the unit's timeout also raises the shortened one.</summary>
    private const int ShorteningMax = 5;

    private static readonly string? Socket = Environment.GetEnvironmentVariable(Systemd.NotifyVariable);
    private static readonly string? SignFile = Environment.GetEnvironmentVariable(FileVariable);
    private static readonly LoopWatchdog? Shared =
        long.TryParse(Environment.GetEnvironmentVariable(TimeoutVariable), CultureInfo.InvariantCulture, out long timeout) && timeout > 0
            ? new(TimeSpan.FromMicroseconds(timeout) / FeedingsPerTimeout) : null;

    private readonly ConcurrentDictionary<Round, long> _deadlines = new();
    private long _countedTicks;
    private long _wantedTicks = long.MaxValue;

    /// <summary>The time until the next feeding.</summary>
    public TimeSpan Pause => new(Math.Clamp(Volatile.Read(ref _wantedTicks), interval.Ticks / ShorteningMax, interval.Ticks));

    /// <summary>Begins a round of this process, which ends with the result. Null if the process has no watchdog.</summary>
    /// <param name="work">Names the round in the log.</param>
    /// <param name="longer">Added to <see cref="RoundMax"/>.</param>
    public static IDisposable? Watch(string work, TimeSpan longer = default) => Shared?.Begin(work, RoundMax + longer);

    /// <inheritdoc cref="Shorten"/>
    public static void RestartWithin(TimeSpan? timeout) => Shared?.Shorten(timeout);

    /// <summary>Starts the thread that feeds the watchdog, if there is one.</summary>
    /// <param name="report">Receives the reason when it stops.</param>
    /// <param name="probe">Called before each feeding. It blocks if the process cannot work.</param>
    public static void Start(Action<string> report, Action? probe = null)
    {
        if (Shared is { } shared)
        {
            new Thread(() => shared.Feed(report, probe)) { IsBackground = true, Name = "unit watchdog" }.Start();
        }
    }

    public IDisposable Begin(string work, TimeSpan timeMax)
    {
        Round round = new(this, work);
        _deadlines[round] = Volatile.Read(ref _countedTicks) + timeMax.Ticks;
        return round;
    }

    /// <summary>Has systemd restart the process sooner if it stands still. Null restores the unit's timeout.</summary>
    public void Shorten(TimeSpan? timeout) => Volatile.Write(ref _wantedTicks, timeout?.Ticks / FeedingsPerTimeout ?? long.MaxValue);

    /// <summary>Counts one pause. Returns the work of a round that has lasted too long, or null.</summary>
    public string? FindOverdue()
    {
        long now = Interlocked.Add(ref _countedTicks, Pause.Ticks);
        return _deadlines.FirstOrDefault(round => round.Value < now).Key?.Work;
    }

    private static string? TrySignal(TimeSpan timeout)
    {
        try
        {
            if (SignFile is null)
            {
                return Systemd.TryNotify(Socket, $"{TimeoutVariable}={timeout.Ticks / TimeSpan.TicksPerMicrosecond}\nWATCHDOG=1");
            }

            File.WriteAllText(SignFile, $"{Environment.TickCount64}\n");
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure.Message;
        }
    }

    /// <summary>Runs until the process ends. It has its own thread, so that a busy thread pool does not count as a hang.</summary>
    private void Feed(Action<string> report, Action? probe)
    {
        TimeSpan pause;
        for (string? reported = null; ; Thread.Sleep(pause))
        {
            probe?.Invoke();

            // Read once, so that the sleep until the next feeding fits the timeout that this one gives to systemd.
            pause = Pause;
            string? problem = FindOverdue() is { } work ? $"{work} has not ended in time" : TrySignal(pause * FeedingsPerTimeout);
            if (problem is not null && problem != reported)
            {
                report($"the unit's watchdog is not fed, so this process will be restarted: {problem}");
            }

            reported = problem;
        }
    }

    private sealed class Round(LoopWatchdog owner, string work) : IDisposable
    {
        public string Work => work;

        public void Dispose() => owner._deadlines.TryRemove(this, out _);
    }
}
