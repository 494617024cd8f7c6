using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;

namespace Quorate.Executor.Service.Operations;

/// <summary>The state of one service on this node. Any thread may read it, but only the work of an actor changes it.</summary>
internal sealed class LocalService(ServiceName name, ActorContext context, JournalEntry? journal)
{
    private bool _mayRun = journal is { StartEpoch: > 0, IsStopProven: false };
    private ImmutableHashSet<string> _released = [];

    public ServiceName Name => name;

    /// <summary>True while the service was started here and is not verified stopped.</summary>
    public bool MayRun => Volatile.Read(ref _mayRun);

    /// <summary>The epoch of the last start here; 0 for none.</summary>
    public long StartEpoch { get; private set; } = journal?.StartEpoch ?? 0;

    /// <summary>The tree in the guard's journal, which remains after a stop; null for none.</summary>
    public LocalTree? Journaled { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } =
        journal is null ? null : LocalTree.Of(journal);

    /// <summary>The tree that may be running here; null if none may.</summary>
    public LocalTree? Running => MayRun ? Journaled : null;

    /// <summary>Null unless the service is started, and while an operation changes it.</summary>
    public ServiceChecks? Checks { get; private set; }

    /// <summary>True from the end of its start until the beginning of a stop.</summary>
    public bool IsStarted => Checks is not null;

    public ChangedUnits ChangedUnits { get; } = new();

    /// <inheritdoc cref="InventoryEntry.NotStarted"/>
    public string? NotStarted { get; private set; }

    /// <summary>The latest stop operation, which may still be in progress.</summary>
    public StopProgress? LastStop { get; set; }

    /// <summary>True while the service may run here and has not released that shared mount point (without a trailing slash).</summary>
    public bool Uses(string mountPoint) =>
        // The order matters: the releases are cleared after the other fields were written.
        !Volatile.Read(ref _released).Contains(mountPoint) && Running is { } running && running.MountPoints.Contains(mountPoint);

    /// <summary>Uses a full fence, so that of two services that release a mount point at once, one sees the other's release.</summary>
    public void Release(string mountPoint) => Interlocked.Exchange(ref _released, _released.Add(mountPoint));

    /// <summary>Ends an operation's releases. A service that is not verified stopped may still have files open there.</summary>
    public void ClearReleases() => Volatile.Write(ref _released, []);

    /// <summary>Call it once the start is in the guard's journal, and before any agent runs (rule S10).</summary>
    public void MarkStarted(LocalTree local)
    {
        (Checks, Journaled, StartEpoch) = (null, local, local.StartEpoch);
        context.Exports.Note(name, StartEpoch, local.Tree);
        Volatile.Write(ref _mayRun, true);
    }

    public void MarkStopped() => Volatile.Write(ref _mayRun, false);

    /// <summary>Replaces the checks with new ones for the journaled tree.</summary>
    public void BeginChecks()
    {
        if (Journaled is not { Tree: { } tree, ConfigurationDigest: var digest })
        {
            return;
        }

        context.Exports.Note(name, StartEpoch, tree);
        Checks = new ServiceChecks(name, context, tree, StartEpoch) { Poll = context.Trees.PollIntervalOf(digest) };
        Array.ForEach(Checks.Units, ChangedUnits.Add);
        NotStarted = context.Trees.NotStarted(name, digest, tree);
    }

    public void EndChecks() => Checks = null;

    /// <summary>Has a unit checked at once if it belongs to this service. A check that is in progress ends first.</summary>
    public void NoteChange(string unit)
    {
        if (Checks?.Units.Contains(unit) == true)
        {
            ChangedUnits.Add(unit);
        }
    }
}
