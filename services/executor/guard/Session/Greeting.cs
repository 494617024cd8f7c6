using System.Collections.Immutable;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Guard.Watchdogs;

namespace Quorate.Executor.Guard.Session;

/// <summary>Tells an executor which incarnation it serves, and what earlier executors of that incarnation left.</summary>
internal static class Greeting
{
    public static void Send(
        IExecutorConnection connection, GuardParts parts, GuardState state, IncarnationRecord record, WatchdogPromise watchdog,
        ImmutableArray<JournalEntry> entries, bool isFirst)
    {
        connection.Send(new GuardReport.Hello
        {
            Protocol = GuardLine.ProtocolVersion,
            Node = parts.Options.Node,
            Incarnation = record.Current,
            ProvenEnded = record.Ended,
            StopDeadlineMilliseconds = parts.Options.StopDeadlineMilliseconds + watchdog.ExtraStopMilliseconds,
            IsSelfFencing = parts.Options.IsRebooting || watchdog.IsSelfFencing,
            WatchdogMilliseconds = watchdog.WatchdogMilliseconds,
            OnLeaseLoss = state.OnLeaseLoss,
            CanEnforceRideThrough = watchdog.WatchdogMilliseconds > 0,
            RideThroughMilliseconds = state.RideThrough,
            BootTimeMilliseconds = parts.Clock.Now,
            LeaseDeadlineMilliseconds = state.LeaseDeadline,
            Containment = parts.Containment.Name,
            StateDirectory = parts.Disk.Location,
            ChecksInstallation = true,
            FindsStarters = true,
            ReservesUnits = parts.Reservations is not null,
            AgentDirectories = parts.Options.AgentDirectories,
            AttributeFile = parts.Agents.AttributeFile,
            IsFirst = isFirst,
            Entries = entries.Length,
        });
        foreach (JournalEntry entry in entries)
        {
            connection.Send(new GuardReport.Entry { Journal = entry });
        }

        if (state.Phase == GuardPhase.HandingOver)
        {
            connection.Send(new GuardReport.HandOver { Incarnation = record.Current });
        }
    }
}
