using Quorate.Hosting.Settings;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service;

/// <summary>How often the scheduler looks by itself.</summary>
/// <param name="ttl">Returns the lease time.</param>
internal sealed class SchedulerTiming(Func<TimeSpan> ttl)
{
    public static readonly TimeSpan LockPatienceMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan TtlDefault = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SweepMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SweepMax = TimeSpan.FromMilliseconds(ConfigurationLimits.LeaseMillisecondsMax);

    /// <summary>Between two sweeps: one ttl (rule S13).</summary>
    public TimeSpan Sweep => new(Math.Clamp(ttl().Ticks, SweepMin.Ticks, SweepMax.Ticks));

    /// <summary>Between two looks for due deadlines.</summary>
    public TimeSpan Tick { get; } = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the lock of the evaluation is waited for before #33 is raised; it is then tried again.</summary>
    public TimeSpan LockPatience => Sweep < LockPatienceMax ? Sweep : LockPatienceMax;

    /// <summary>From the settings, else from the token of the active configuration, else from the default.</summary>
    public static SchedulerTiming From(QuorateOptions options, ClusterConfiguration file, ConfigurationHolder active) => new(() =>
        options.TtlMilliseconds is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds)
        : (active.IsLoaded ? active.Current : file).Quorum.Token ?? TtlDefault);
}
