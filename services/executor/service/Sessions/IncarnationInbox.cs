using Quorate.Contracts.V1;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Configuration;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Exports;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Rolls;
using Quorate.Executor.Service.Successors;
using Quorate.Hosting.Bus;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Passes each message of the incarnation's queue to the type that handles it. It has no state of its own.</summary>
internal sealed class IncarnationInbox(
    HeartbeatLoop heartbeats, NodeReporter reporter, LeaseKeeper lease, OperationIntake operations, OperationRecorder recorder,
    IConfigurationCache configurations, UnitReserver reserver, ExportHandshake exports, CopySearches searches, JoinProbe joining,
    NodeInspector inspector, RollRunner? roll, StartPreparation starts, CancellationToken ending) : IIncarnationInbox
{
    public void Connected() => heartbeats.TellAgain();

    public void Take(object message)
    {
        message = Carriers.Unwrap(message).Single();
        if (message is OperateService or StopCopies or FreezesChanged or PrepareStarts or WithdrawStarts or RunRollCommand or RebootMachine)
        {
            lease.NoteOrder();
        }

        switch (message)
        {
            case OperateService order:
                reporter.Attributes?.ForgetSilence();
                operations.Take(order);
                break;
            case HeartbeatAnswer answer:
                heartbeats.Take(answer, overBus: true);
                break;
            case ConfigurationPublished configuration:
                Take(configuration);
                break;
            case QuorumDissolved dissolved:
                lease.Take(dissolved);
                break;
            case RmtabSynced synced:
                exports.Take(synced);
                break;
            case InspectNode query:
                inspector.Take(query, ending);
                break;
            case SearchForCopies request:
                searches.Take(request.Search, ending);
                break;
            case StopCopies stop:
                joining.RequestStop(stop.Services);
                break;
            case FreezesChanged freezes:
                recorder.SetFrozen(freezes.Frozen, isFrozen: true);
                recorder.SetFrozen(freezes.Unfrozen, isFrozen: false);
                break;
            case PrepareStarts prepared:
                starts.Take(prepared);
                break;
            case WithdrawStarts withdrawn:
                starts.Take(withdrawn);
                break;
            case RunRollCommand command:
                _ = roll?.StartAsync(command);
                break;
            case RebootMachine reboot:
                _ = roll?.RebootAsync(reboot);
                break;
            case AttributesChanged attributes:
                reporter.Attributes?.Receive(attributes.Snapshot);
                break;
        }
    }

    private void Take(ConfigurationPublished configuration)
    {
        configurations.Take(configuration);
        if (reserver.IsEnabled && configurations.Find(configuration.Digest)?.Configuration is { } read)
        {
            _ = reserver.ReserveAsync(read, isActive: false, ending);
        }
    }
}
