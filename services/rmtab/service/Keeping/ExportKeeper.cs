using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Rmtab.Core.Succession;
using Quorate.Rmtab.Service.Locks;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Rmtab.Service.Keeping;

/// <summary>
/// Looks after the clients of all directories that this node exports. The order is always: read mountd's table, write the copy that
/// travels with the file system, and who holds locks in it, remember how new the copy is, tell the others.
/// </summary>
internal sealed class ExportKeeper(
    RmtabSettings settings, Func<string, IMountPoint> open, HeardTables heard, LeftBehind leftBehind, LockRecovery locks, Announcer announcer, ILogger<ExportKeeper> logger)
{
    /// <summary>As long as an executor waits for the start of an export: who waits longer is in the way of others, for an answer that nobody hears.</summary>
    private static readonly TimeSpan GateWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// For the recovery of locks, whose answer nobody waits for. The first look after a takeover writes a file for each client with locks, and clients that are
    /// not told afterwards are never told.
    /// </summary>
    private static readonly TimeSpan RecoveryWaitMax = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, KeptExport> _exports = new();

    /// <summary>The exports that are looked after now, by directory.</summary>
    public ImmutableArray<KeptExport> Kept => [.. _exports.Values.Where(static export => export.IsKept).OrderBy(static export => export.Path, StringComparer.Ordinal)];

    /// <summary>An export starts here: whoever had mounted it before is in this node's table when this returns.</summary>
    public Task<KeepingResult> TakeAsync(SyncRmtab request, CancellationToken cancellation) => WithAsync(request.MountPoint, GateWaitMax, export =>
    {
        if (IsLate(request, export))
        {
            return Nothing(export);
        }

        bool isSameRun = export.IsKept && export.Service == request.Service && export.Epoch == request.Epoch;
        if (isSameRun && Look(export) is { IsUnmounted: false } looked)
        {
            return Note(export, looked);
        }

        KeepingResult taken = Begin(export, request);
        // Bad lines and a missing table were complained about, and put right. What is in the way for good is met again.
        KeepingResult again = export.MountPoint!.Synchronize(); // It has one since it began.
        if (!again.IsWhole || again.IsUnmounted)
        {
            taken = taken with
            {
                Raised =
                [
                    .. taken.Raised,
                    new RaisedMessage(CatalogueMessage.MountPointNotValidated, [export.Path]),
                    new RaisedMessage(CatalogueMessage.NfsFailoverWillMalfunction, [export.Path]),
                ],
            };
        }

        export.IsKept = true;
        logger.ExportTaken(export.Path, export.Service.Value, export.Epoch, taken.State.Clients.Counts.Length);
        return Note(export, taken with { IsChanged = true });
    }, cancellation);

    /// <summary>The last export of a directory has stopped and its file system is about to go: one last look.</summary>
    public Task<KeepingResult> HandOverAsync(SyncRmtab request, CancellationToken cancellation) => WithAsync(request.MountPoint, GateWaitMax, export =>
    {
        if (IsLate(request, export))
        {
            return Nothing(export);
        }

        if (export.MountPoint is null || (!export.IsKept && (export.Service != request.Service || export.Epoch < request.Epoch)))
        {
            // This program was started after the export was, or did not hear of its start: the files and the others say what there is to know. By what is known
            // from an earlier stay here, the copy would be another node's, and the locks would be left to it.
            Begin(export, request);
        }

        // The list of lock holders stays as it is from now on: once the kernel has released the locks, it forgets who held them.
        KeepingResult last = Note(export, Look(export));
        (export.IsKept, export.Locks) = (false, null);
        if (request.KeepsLocks && !last.IsUnmounted && !IsFileSystemShared(export))
        {
            ImmutableArray<RaisedMessage> unreleased = locks.Release(export.Path);
            announcer.Raise(export.Service, unreleased);
            last = last with { Raised = [.. last.Raised, .. unreleased] };
        }

        logger.ExportHandedOver(export.Path, export.Service.Value, last.State.Clients.Counts.Length);
        return last;
    }, cancellation);

    /// <summary>The service runs, addresses included: its clients are told to claim their locks again.</summary>
    public async Task<KeepingResult> RecoverLocksAsync(SyncRmtab request, CancellationToken cancellation)
    {
        LockNotice notice = LockNotice.None;
        KeepingResult taken = await WithAsync(request.MountPoint, RecoveryWaitMax, export =>
        {
            if (IsLate(request, export))
            {
                return Nothing(export);
            }

            notice = (export.Locks ?? locks.Begin(export.Path)).TakeOver();
            return Nothing(export) with { Raised = notice.Problems };
        }, cancellation);

        // Outside: a client's name may take long to be found, and the table is to be looked at meanwhile.
        ImmutableArray<IPAddress> addresses =
            [.. request.Addresses.Select(static text => IPAddress.TryParse(text, out IPAddress? address) ? address : null).OfType<IPAddress>()];
        ImmutableArray<RaisedMessage> raised = [.. taken.Raised, .. await locks.NotifyAsync(notice, addresses, cancellation)];
        announcer.Raise(request.Service, raised);
        return new KeepingResult(StampedTable.Unknown, IsChanged: false, raised);
    }

    /// <summary>mountd's table may have changed, or its time has come: looks at every export, and tells what was not told yet.</summary>
    public Task LookAsync(CancellationToken cancellation) =>
        Task.WhenAll(_exports.Values.Where(static export => export.IsKept || export.IsUntold).Select(export => LookAsync(export, cancellation)));

    /// <summary>Saves statd's records on each export that keeps locks. A look that is under way may have missed the newest.</summary>
    public Task SaveLockHoldersAsync(TimeSpan waitMax, CancellationToken cancellation) =>
        Task.WhenAll(Kept.Where(static export => export.Locks is not null).Select(export => WithAsync(
            export.Path, waitMax, kept => kept.IsKept ? Note(kept, Look(kept)) : Nothing(kept), cancellation)));

    /// <summary>Another node told of its clients. Whoever exports a directory under a later epoch is its owner.</summary>
    public Task TakeAsync(RmtabChanged changed, CancellationToken cancellation)
    {
        heard.Take(changed);
        if (changed.Node != settings.Node && _exports.TryGetValue(changed.MountPoint, out KeptExport? export) && export.Service == changed.Service
            && export.IsKept && export.Epoch < changed.Epoch)
        {
            // Without its gate: an export often leaves because its file system hangs, and whoever looks at that holds the gate.
            export.IsKept = false;
            logger.ExportIsElsewhere(export.Path, export.Service.Value, changed.Node.Value, changed.Epoch);
        }

        return Task.CompletedTask;
    }

    /// <summary>Somebody who started wants to know: what is kept here is told again.</summary>
    public Task TellAgainAsync(CancellationToken cancellation)
    {
        foreach (KeptExport export in Kept)
        {
            export.IsUntold = true;
        }

        return LookAsync(cancellation);
    }

    private async Task LookAsync(KeptExport export, CancellationToken cancellation)
    {
        if (!await export.Gate.WaitAsync(TimeSpan.Zero, cancellation))
        {
            // It is being looked at; the next look comes with the next change or interval.
            return;
        }

        try
        {
            if (export.IsKept)
            {
                KeepingResult looked = await Task.Run(() => Look(export), cancellation);
                Note(export, looked);
                if (looked.IsUnmounted)
                {
                    export.IsKept = false;
                    logger.ExportIsGone(export.Path);
                }
            }

            await announcer.TellAsync(export, cancellation);
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            // One export's trouble is not that of the others.
            logger.LookFailed(export.Path, failure);
        }
        finally
        {
            export.Gate.Release();
        }
    }

    private async Task<KeepingResult> WithAsync(string mountPoint, TimeSpan waitMax, Func<KeptExport, KeepingResult> work, CancellationToken cancellation)
    {
        KeptExport export = _exports.GetOrAdd(mountPoint, static path => new KeptExport(path));
        if (!await export.Gate.WaitAsync(waitMax, cancellation))
        {
            return Nothing(export) with { Raised = [new RaisedMessage(CatalogueMessage.MountPointNotValidated, [export.Path])] };
        }

        try
        {
            KeepingResult result = await Task.Run(() => work(export), cancellation);
            await announcer.TellAsync(export, cancellation);
            return result;
        }
        finally
        {
            export.Gate.Release();
        }
    }

    /// <summary>From now on the directory is exported here: takes over what its last owner left.</summary>
    private KeepingResult Begin(KeptExport export, SyncRmtab request)
    {
        (export.Service, export.Epoch) = (request.Service, request.Epoch);
        export.Locks = request.KeepsLocks ? locks.Begin(export.Path) : null;
        export.FileSystem = LockRecovery.FileSystemOf(export.Path);
        // The same one again: it knows whether the node's table was lost since it left.
        export.MountPoint ??= open(export.Path);
        return export.MountPoint.Initialize(InheritanceOf(export));
    }

    /// <summary>Brings up to date what travels with the file system: its clients, and who of them holds locks.</summary>
    private static KeepingResult Look(KeptExport export)
    {
        KeepingResult looked = export.MountPoint!.Synchronize(); // What is looked at has begun.
        return looked.IsUnmounted || export.Locks is not { } holders ? looked : looked with { Raised = [.. looked.Raised, .. holders.Keep()] };
    }

    /// <summary>Whether something else is exported from the same file system: its clients would lose their locks as well, and it is not unmounted yet.</summary>
    private bool IsFileSystemShared(KeptExport export) => export.FileSystem is { } own && Kept.Any(other => other.FileSystem == own);

    private KeepingResult Note(KeptExport export, KeepingResult result)
    {
        announcer.Raise(export, result.Raised);
        if (result.IsChanged && result.State.Stamp is { } stamp)
        {
            leftBehind.Note(export.Service, export.Path, stamp);
            (export.State, export.IsUntold) = (result.State, true);
        }

        return result;
    }

    /// <summary>A request of an earlier life of the service here, which came after another node had it (rule S8).</summary>
    private bool IsLate(SyncRmtab request, KeptExport export)
    {
        if (heard.Find(request.Service, export.Path) is { } newest && newest.Table.Stamp?.Epoch > request.Epoch && newest.Node != settings.Node)
        {
            logger.RequestIsLate(request.Phase.ToString(), export.Path, request.Epoch, newest.Node.Value, newest.Table.Stamp.Value.Epoch);
            return true;
        }

        return false;
    }

    private Inheritance InheritanceOf(KeptExport export) =>
        new(heard.Find(export.Service, export.Path)?.Table ?? StampedTable.Unknown, leftBehind.Find(export.Service, export.Path), export.Epoch);

    private static KeepingResult Nothing(KeptExport export) => new(export.State, IsChanged: false, []);
}
