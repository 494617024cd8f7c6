using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>The systemd unit and the files of a private engine instance.</summary>
/// <param name="Kind">Identifies the engine in reports.</param>
/// <param name="Title">Its name in messages.</param>
/// <param name="Name">The unit.</param>
/// <param name="Directory">The data that the other servers can replace.</param>
/// <param name="Scripts">Programs that the processes do not map into memory.</param>
/// <param name="Settings">Files that the engine reads only at startup.</param>
internal sealed record EngineUnit(string Kind, string Title, string Name, string Directory, string[] Scripts, string[] Settings)
{
    /// <summary>Held by a command that stops or starts engines. The repair service then only reports.</summary>
    public const string Lock = "engines";

    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(20);

    public static EngineUnit Etcd { get; } =
        new("etcd", "etcd", "quorate-etcd", "/var/lib/quorate-etcd/member", [], ["/etc/quorate/etcd/environment"]);

    public static EngineUnit Database { get; } = new(
        "database", "PostgreSQL", "quorate-postgresql", "/var/lib/quorate-postgresql/data",
        ["/usr/bin/patroni", "/opt/quorate/quorate-patroni"], []);

    public static EngineUnit Broker { get; } = new(
        "broker", "RabbitMQ", "quorate-rabbitmq", "/var/lib/quorate-rabbitmq/data", [RabbitCluster.Server],
        ["/etc/quorate/rabbitmq/environment", "/etc/quorate/rabbitmq/rabbitmq.conf", EngineFiles.BrokerAdvancedFile]);

    /// <summary>True from <see cref="StopAsync"/> to <see cref="StartAsync"/>. A unit that an operator stopped is not repaired.</summary>
    public bool IsSuspended => File.Exists(SuspendedFile);

    private string SuspendedFile => $"{ServerReport.Directory}/{Kind}.suspended";

    private string SetAside => $"{Directory}.replaced";

    /// <summary>Exists from a rebuild until the engine works.</summary>
    private string IncompleteFile => $"{Directory}.incomplete";

    /// <summary>systemd's state, such as active, activating or inactive.</summary>
    public Task<string> StateAsync(CancellationToken cancellation) => ShowAsync("ActiveState", cancellation);

    /// <summary>Stops the unit, and kills it if it hangs.</summary>
    public async Task StopAsync(CancellationToken cancellation)
    {
        System.IO.Directory.CreateDirectory(ServerReport.Directory);
        await File.WriteAllTextAsync(SuspendedFile, "", cancellation);
        Task stop = SystemProgram.RunAsync(["systemctl", "stop", Name], cancellation);
        await stop.WaitAsync(StopTimeMax, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stop.IsCompleted)
        {
            await SystemProgram.TryRunAsync(["systemctl", "kill", "--signal=KILL", Name], cancellation);
        }

        await stop;
    }

    /// <summary>As <see cref="StopAsync"/>, without waiting for an orderly end.</summary>
    public async Task KillAsync(CancellationToken cancellation)
    {
        System.IO.Directory.CreateDirectory(ServerReport.Directory);
        await File.WriteAllTextAsync(SuspendedFile, "", cancellation);
        await SystemProgram.TryRunAsync(["systemctl", "kill", "--signal=KILL", Name], cancellation);
        await SystemProgram.RunAsync(["systemctl", "stop", Name], cancellation, StopTimeMax);
    }

    /// <summary>Does not wait until the engine is ready, which can depend on other machines.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        await SystemProgram.RunAsync(["systemctl", "start", "--no-block", Name], cancellation);

        // Its directory does not exist until quorate-repair has started.
        if (IsSuspended)
        {
            File.Delete(SuspendedFile);
        }
    }

    public void MarkWorking() => Array.ForEach([SuspendedFile, IncompleteFile], File.Delete);

    /// <summary>Stops the unit and sets its data aside. The remains of a failed rebuild are deleted instead.</summary>
    public async Task ClearAsync(CancellationToken cancellation)
    {
        await StopAsync(cancellation);
        if (Path.Exists(Directory) && !File.Exists(IncompleteFile))
        {
            await DeleteReplacedAsync(cancellation);
            await SystemProgram.RunAsync(["mv", Directory, SetAside], cancellation);
        }

        await SystemProgram.RunAsync(["rm", "-rf", Directory], cancellation);
        await File.WriteAllTextAsync(IncompleteFile, "", cancellation);
    }

    public Task DeleteReplacedAsync(CancellationToken cancellation) =>
        Path.Exists(SetAside) ? SystemProgram.RunAsync(["rm", "-rf", SetAside], cancellation) : Task.CompletedTask;

    /// <summary>True if a program, a library or a setting has changed since the unit started.</summary>
    public async Task<bool> IsOutdatedAsync(CancellationToken cancellation)
    {
        if (await FindProcessAsync(cancellation) is not { } main)
        {
            return false;
        }

        // The kernel gives the boot time in whole seconds, so the process may have started that much later.
        DateTime start = main.Start.AddSeconds(1);
        string[] programs = [.. Scripts.Where(File.Exists), .. MappedFiles()];
        if (!programs.All(File.Exists) || Settings.Any(file => File.GetLastWriteTimeUtc(file) > start))
        {
            return true;
        }

        // Package managers preserve the modification time, so the time of the status change is used.
        string times = await SystemProgram.RunAsync(["stat", "--dereference", "--format=%Z", "--", .. programs], cancellation);
        return times.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Any(time => DateTime.UnixEpoch.AddSeconds(long.Parse(time, CultureInfo.InvariantCulture)) > start);
    }

    /// <summary>The unit's main process; null if it has none.</summary>
    public async Task<EngineProcess?> FindProcessAsync(CancellationToken cancellation)
    {
        int id = int.Parse(await ShowAsync("MainPID", cancellation), CultureInfo.InvariantCulture);
        try
        {
            using Process? process = id == 0 ? null : Process.GetProcessById(id);
            return process is null ? null : new(id, process.StartTime.ToUniversalTime(), process.TotalProcessorTime);
        }
        catch (Exception ended) when (ended is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    private static string[] LinesOf(string processFile)
    {
        try
        {
            return File.ReadAllLines(processFile);
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private IEnumerable<string> MappedFiles() => System.IO.Directory.EnumerateDirectories("/proc")
        .Where(process => LinesOf($"{process}/cgroup").Any(line => line.EndsWith($"/{Name}.service", StringComparison.Ordinal)))
        .SelectMany(process => LinesOf($"{process}/maps"))
        .Select(line => line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        .Where(fields => fields is [_, [_, _, 'x', _], _, _, _, var path] && path.StartsWith("/usr/", StringComparison.Ordinal))
        .Select(fields => fields[^1]).Distinct();

    private async Task<string> ShowAsync(string property, CancellationToken cancellation) =>
        (await SystemProgram.RunAsync(["systemctl", "show", "--value", "--property", property, Name], cancellation)).Trim();
}

/// <param name="Id">The process id.</param>
/// <param name="Start">In UTC.</param>
/// <param name="Processor">The processor time that it has used.</param>
internal sealed record EngineProcess(int Id, DateTime Start, TimeSpan Processor);
