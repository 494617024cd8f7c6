using Quorate.Contracts.V1;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Configuration;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Executor.Service.Exports;
using Quorate.Executor.Service.Leases;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Passes each message of the incarnation's queue to the type that handles it. It has no state of its own.</summary>
internal sealed class IncarnationInbox(
    HeartbeatLoop heartbeats, LeaseKeeper lease, OperationIntake operations, OperationRecorder recorder,
    IConfigurationCache configurations, UnitReserver reserver, ExportHandshake exports, CopySearches searches, JoinProbe joining,
    NodeInspector inspector, CancellationToken ending) : IIncarnationInbox
{
    public void Connected() => heartbeats.TellAgain();

    public Task TakeAsync(OperateService order, CancellationToken cancellation)
    {
        heartbeats.Attributes?.ForgetSilence();
        operations.Take(order);
        return Task.CompletedTask;
    }

    public Task TakeAsync(HeartbeatAnswer answer, CancellationToken cancellation)
    {
        heartbeats.Take(answer, overBus: true);
        return Task.CompletedTask;
    }

    public Task TakeAsync(ConfigurationPublished configuration, CancellationToken cancellation)
    {
        configurations.Take(configuration);
        if (reserver.IsEnabled && configurations.Find(configuration.Digest)?.Configuration is { } read)
        {
            _ = reserver.ReserveAsync(read, isActive: false, ending);
        }

        return Task.CompletedTask;
    }

    public Task TakeAsync(QuorumDissolved dissolved, CancellationToken cancellation)
    {
        lease.Take(dissolved);
        return Task.CompletedTask;
    }

    public Task TakeAsync(RmtabSynced synced, CancellationToken cancellation)
    {
        exports.Take(synced);
        return Task.CompletedTask;
    }

    public Task TakeAsync(InspectNode query, CancellationToken cancellation)
    {
        if (query.Attributes is { } snapshot)
        {
            heartbeats.Attributes?.Receive(snapshot);
        }
        else if (query.Search is { } search)
        {
            searches.Take(search, ending);
        }
        else if (query.Strays is { } strays)
        {
            joining.RequestStop(strays);
        }
        else if ((query.Frozen ?? query.Unfrozen) is not null)
        {
            recorder.SetFrozen(query.Frozen ?? [], isFrozen: true);
            recorder.SetFrozen(query.Unfrozen ?? [], isFrozen: false);
        }
        else
        {
            inspector.Take(query, ending);
        }

        return Task.CompletedTask;
    }
}
