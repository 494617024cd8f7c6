using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Service.Host;

/// <summary>Measures how long a problem of an engine has lasted. It runs slower while the machine is overloaded.</summary>
/// <remarks>A starved engine fails the checks like one that hangs, but a restart or a new copy only adds load.</remarks>
/// <param name="time">The real time.</param>
/// <param name="read">See <see cref="IHost.ReadKernel"/>.</param>
/// <param name="engine">Its unit has pressure figures of its own.</param>
internal sealed class RepairClock(TimeProvider time, Func<string, string> read, EngineUnit engine)
{
    public const string Disks = "disks";

    private const int Slowdown = 10;

    private long _readAt = time.GetTimestamp();
    private TimeSpan _elapsed;
    private string _processors = "";

    /// <summary>What processes wait for, as of the last <see cref="Read"/>; null if the machine is not overloaded.</summary>
    public string? Shortage { get; private set; }

    /// <summary>True if the engine has work for which it gets no processor or memory. One that hangs waits for neither.</summary>
    public bool IsEngineStarved => IsEngineShortOf("cpu") || IsEngineShortOf("memory");

    /// <summary>For how long the engine has waited for a processor or for memory since its start.</summary>
    public TimeSpan EngineStalls => TimeSpan.FromMicroseconds(OfEngine("cpu", "total") + OfEngine("memory", "total"));

    public TimeSpan Read()
    {
        (string before, _processors) = (_processors, read("/proc/stat"));
        Shortage = OfMachine("memory") >= Pressure.PercentMin || IsEngineShortOf("memory") ? "memory"
            : OfMachine("io") >= Pressure.PercentMin ? Disks
            : AreChecksStarved() || IsEngineShortOf("cpu")
                || Pressure.StolenPercent(before, _processors) >= Pressure.PercentMin ? "processor time"
            : null;
        long now = time.GetTimestamp();
        _elapsed += time.GetElapsedTime(_readAt, now) / (Shortage is null ? 1 : Slowdown);
        _readAt = now;
        return _elapsed;
    }

    /// <summary>The checks have no priority. The whole machine counts only if the kernel has no figures for their unit.</summary>
    private bool AreChecksStarved() => read($"/sys/fs/cgroup/system.slice/{MachineLayout.RepairUnit}.service/cpu.pressure") is [_, ..] own
        ? Pressure.Field(own, "avg60") >= Pressure.PercentMin : OfMachine("cpu") >= Pressure.MachineProcessorPercentMin;

    private double OfMachine(string resource) => Pressure.Field(read($"/proc/pressure/{resource}"), "avg60");

    /// <summary>The figures begin at zero with each start of the unit, so the shortest average counts.</summary>
    private bool IsEngineShortOf(string resource) => OfEngine(resource, "avg10") >= Pressure.PercentMin;

    private double OfEngine(string resource, string field) =>
        Pressure.Field(read($"/sys/fs/cgroup/quorate.slice/{engine.Name}.service/{resource}.pressure"), field);
}
