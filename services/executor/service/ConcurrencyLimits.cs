using Quorate.Hosting.Settings;

namespace Quorate.Executor.Service;

/// <summary>How many operations a node runs at a time; see <see cref="QuorateOptions.ConcurrentStarts"/> and the following.</summary>
public sealed record ConcurrencyLimits(int Starts, int Stops, int Checks, int Migrations, int Slow)
{
    // Together these stay below the 1,024 requests that the guard accepts.
    private const int LimitMax = 128;
    private const int SlowMax = 256;

    /// <summary>Checks the settings.</summary>
    /// <exception cref="SettingsException">A value is out of range.</exception>
    public static ConcurrencyLimits Of(QuorateOptions options) => new(
        Checked(nameof(options.ConcurrentStarts), options.ConcurrentStarts, 1, LimitMax),
        Checked(nameof(options.ConcurrentStops), options.ConcurrentStops, 1, LimitMax),
        Checked(nameof(options.ConcurrentChecks), options.ConcurrentChecks, 1, LimitMax),
        Checked(nameof(options.ConcurrentMigrations), options.ConcurrentMigrations, 1, LimitMax),
        Checked(nameof(options.ConcurrentSlowOperations), options.ConcurrentSlowOperations, 0, SlowMax));

    private static int Checked(string name, int value, int min, int max) =>
        value >= min && value <= max ? value : throw new SettingsException($"{QuorateOptions.Section}:{name} must be {min} to {max}");
}
