using System.Collections.Immutable;
using Quorate.Executor.Core.Units;

namespace Quorate.Executor.Guard.Units;

/// <summary>Records the runs of a timer's job in its resource's facts, and makes systemd continue from them at the next start.</summary>
/// <remarks>Each method returns the facts, or null if the resource is no timer. A failure is an <see cref="IOException"/>.</remarks>
internal sealed class TimerRunner(SystemdClient systemd)
{
    /// <summary>Drop-ins apply in the order of their names, and this one must follow the operator's.</summary>
    private const string DropInName = "zz-quorate-timer.conf";
    private const string DropInComment = "# Continues the schedule of the previous owner. Quorate removes this when it stops the timer.";
    private const string RuntimeDirectory = "/run/systemd/system";

    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(36_500);

    private string Name => UnitName.Complete(systemd.Context.Run.Type);

    private bool IsTimer => UnitName.TypeOf(Name) == "timer";

    private static DateTimeOffset Now => DateTimeOffset.UtcNow;

    /// <summary>Must precede the start of the timer.</summary>
    public async Task<ImmutableSortedDictionary<string, string>?> PrepareAsync()
    {
        if (!IsTimer)
        {
            return null;
        }

        UnitProperties timer = await systemd.ReadPropertiesAsync(Name);
        TimerHistory history = Stored();
        if (timer.ToState().IsActive)
        {
            return history.After(await ReadJobAsync(timer), Now).ToFacts();
        }

        if (RemoveDropIn(timer))
        {
            await systemd.ReloadAsync();
            timer = await systemd.ReadPropertiesAsync(Name);
        }

        TimerHistory next = history.Interrupt(Now).After(await ReadJobAsync(timer), Now);
        if (history.FirstStart is not null)
        {
            await ContinueAsync(timer, next);
        }

        return next.ToFacts();
    }

    public async Task<ImmutableSortedDictionary<string, string>?> CheckAsync() =>
        IsTimer ? Stored().After(await ReadJobAsync(await systemd.ReadPropertiesAsync(Name)), Now).ToFacts() : null;

    /// <summary>Must precede the stop of the timer, after which systemd forgets the job.</summary>
    public async Task<ImmutableSortedDictionary<string, string>?> EndAsync()
    {
        if (!IsTimer)
        {
            return null;
        }

        UnitProperties timer = await systemd.ReadPropertiesAsync(Name);
        TimerHistory history = Stored().After(await ReadJobAsync(timer), Now).Interrupt(Now);
        RemoveDropIn(timer);
        return history.ToFacts();
    }

    /// <summary>True if systemd has loaded the drop-in, whether or not the file still exists.</summary>
    private static bool RemoveDropIn(UnitProperties timer)
    {
        string[] paths = [.. timer.ToState().DropIns.Where(path => Path.GetFileName(path) == DropInName)];
        Array.ForEach(Array.FindAll(paths, File.Exists), File.Delete);
        return paths.Length > 0;
    }

    private static TimerSchedule ScheduleOf(UnitProperties timer)
    {
        ILookup<string, ulong> monotonic =
            timer.Items("TimersMonotonic").ToLookup(item => item.GetItem(0).GetString(), item => item.GetItem(1).GetUInt64());
        return new()
        {
            Calendars = [.. timer.Items("TimersCalendar").Select(item => item.GetItem(1).GetString())],
            AfterStart = Shortest("OnUnitActiveUSec"),
            AfterEnd = Shortest("OnUnitInactiveUSec"),
            HasInitialRun = monotonic.Any(group => group.Key is "OnBootUSec" or "OnStartupUSec" or "OnActiveUSec"),
            IsPersistent = timer.Flag("Persistent"),
        };

        TimeSpan? Shortest(string name) =>
            monotonic[name].Where(value => value < IntervalMax.TotalMicroseconds).Min(value => (TimeSpan?)TimeSpan.FromMicroseconds(value));
    }

    private static DateTimeOffset? TimeOf(ulong microseconds) =>
        microseconds == 0 ? null : DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds((long)microseconds);

    private TimerHistory Stored() => TimerHistory.Read(systemd.Context.Run.Facts, Now);

    private async Task<TimerJob> ReadJobAsync(UnitProperties timer)
    {
        if (timer.Text("Unit") is not [_, ..] name)
        {
            return new(null, null, IsRunning: false);
        }

        UnitProperties job = await systemd.ReadPropertiesAsync(name);
        (ulong start, ulong end) = (job.Number("InactiveExitTimestamp"), job.Number("InactiveEnterTimestamp"));
        bool isRunning = job.Text("ActiveState") is "activating" or "deactivating" || job.Text("SubState") == "running";
        return new(TimeOf(start), end >= start ? TimeOf(end) : null, isRunning);
    }

    private async Task ContinueAsync(UnitProperties timer, TimerHistory history)
    {
        // A failed job stays loaded, and an interval would count from its last run on this node.
        await systemd.ResetAsync(timer.Text("Unit"));

        // If this node's clock is behind, it would reach the time of the last run again.
        if (history.LastRun - Now is { Ticks: > 0 } ahead)
        {
            await Task.Delay(ahead);
        }

        (TimerSchedule schedule, string id) = (ScheduleOf(timer), timer.Text("Id"));
        string[] unitPath = (await systemd.GetAsync("UnitPath")).GetArray<string>();
        bool isSystem = unitPath.Contains(RuntimeDirectory);
        if (schedule.Stamp(history) is { } time)
        {
            WriteStamp(Path.Combine(isSystem ? "/var/lib" : await UserDataDirectoryAsync(), "systemd/timers", $"stamp-{id}"), time);
        }

        if (schedule.Overrides(history, Now) is [_, ..] settings)
        {
            string directory = Directory.CreateDirectory(Path.Combine(isSystem ? RuntimeDirectory : unitPath[0], $"{id}.d")).FullName;
            File.WriteAllLines(Path.Combine(directory, DropInName), [DropInComment, "[Timer]", .. settings]);
            await systemd.ReloadAsync();
        }
    }

    /// <summary>A later stamp is kept. It stands for a run on this node that the cluster could not store.</summary>
    private static void WriteStamp(string path, DateTimeOffset time)
    {
        FileInfo stamp = new(path);
        if (!stamp.Exists || stamp.LastWriteTimeUtc < time || stamp.LastWriteTimeUtc > Now)
        {
            stamp.Directory?.Create();
            File.WriteAllBytes(path, []);
            File.SetLastWriteTimeUtc(path, time.UtcDateTime);
        }
    }

    /// <summary>Where a user's instance of systemd keeps its state.</summary>
    private async Task<string> UserDataDirectoryAsync()
    {
        string[] environment = (await systemd.GetAsync("Environment")).GetArray<string>();
        return Variable("XDG_DATA_HOME=") ?? Path.Combine(
            Variable("HOME=") ?? throw new IOException("systemd does not say where it keeps the stamps of its timers"), ".local/share");

        string? Variable(string prefix) =>
            Array.Find(environment, line => line.StartsWith($"{prefix}/", StringComparison.Ordinal))?[prefix.Length..];
    }
}
