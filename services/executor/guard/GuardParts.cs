using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Guard.Units;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard;

/// <summary>Everything through which a guard affects its machine.</summary>
internal sealed record GuardParts(
    GuardOptions Options, Log Log, IGuardSystem System, IGuardDisk Disk, IStopDeadlineFile StopDeadlineFile, IContainment Containment,
    IResourceAgents Agents)
{
    public BootClock Clock => System.Clock;

    /// <summary>Null in the simulation, as is <see cref="Reservations"/>.</summary>
    public UnitWatch? Watch { get; init; }

    public UnitReservations? Reservations { get; init; }
}

/// <summary>The services of the kernel that a guard's deadlines depend on.</summary>
internal interface IGuardSystem
{
    BootClock Clock { get; }

    /// <summary>Returns a function that sets the alarm to an instant of <see cref="Clock"/>, or clears it with 0.</summary>
    /// <param name="name">For diagnosis.</param>
    /// <param name="expired">Called at that instant, even if all other work hangs.</param>
    Action<long> CreateAlarm(string name, Action expired);

    /// <summary>Resets the machine without waiting for a disk. Returns the failure, if any.</summary>
    string? Reboot();

    /// <summary>Ends the process after an internal error. The next guard stops everything.</summary>
    void Abort(string message, Exception cause);
}

/// <summary>Runs resource agents.</summary>
internal interface IResourceAgents
{
    ServiceGroups Groups { get; }

    /// <inheritdoc cref="GuardReport.Hello.AttributeFile"/>
    string? AttributeFile => null;

    bool IsInstalled(AgentInvocation run);

    /// <summary>Runs one agent, and kills it at <paramref name="limit"/> or on cancellation.</summary>
    Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation);

    /// <summary>Destroys the guest or kills the units of a resource, if any is left.</summary>
    Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit);
}
