using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;

namespace Quorate.Executor.Service.Operations;

/// <remarks>
/// A file system that several services of this node share is mounted once, and goes with the last of them. Nothing is counted: a stop first lets go of the mount
/// point and then asks who else uses it, so that of several stops at once the last one to ask unmounts it. Source: rgmanager's reference count.
/// </remarks>
internal sealed partial class TreeRunner
{
    /// <summary>Nobody waits for a turn longer than its own run may take: where a server does not answer, all who share it fail soon, and not one after the other.</summary>
    private static readonly AgentResult TooLate = new() { End = AgentEnd.TimedOut, Reason =
        "another service was still mounting or unmounting the shared file system" };

    /// <summary>How long a stop waits for a silent NFS server. Less than the usual stop timeouts of units and agents.</summary>
    private static readonly TimeSpan AbortDelay = TimeSpan.FromSeconds(60);

    /// <summary>One at a time for each mount point, so that no start finds a file system mounted that is just being unmounted.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new(StringComparer.Ordinal);

    /// <summary>Without the file systems that other services use here: that they are mounted says nothing about this one.</summary>
    public ImmutableArray<AgentInvocation> OwnOf(ServiceName service, ImmutableArray<AgentInvocation> monitors) =>
        monitors.RemoveAll(run => SharedFileSystem.MountPointOf(run) is { } mountPoint && isUsedByOthers(service, mountPoint));

    /// <summary>Runs a stop, unless it would unmount what other services use.</summary>
    /// <param name="service">Whose resource it is.</param>
    /// <param name="stop">Its stop.</param>
    /// <param name="letGo">Told before the others are asked; null where the service goes on using the mount point.</param>
    /// <param name="cancellation">Ends the run.</param>
    /// <returns>Null where it stays mounted.</returns>
    private async Task<AgentResult?> ReleaseAsync(ServiceName service, AgentInvocation stop, Action<string>? letGo, CancellationToken cancellation)
    {
        if (SharedFileSystem.MountPointOf(stop) is not { } mountPoint)
        {
            return await RunAsync(service, stop, cancellation);
        }

        letGo?.Invoke(mountPoint);
        // Asked before the turn as well: who mounts it uses it, and a mount that hangs must not hold up a stop.
        if (isUsedByOthers(service, mountPoint))
        {
            return null;
        }

        SemaphoreSlim turn = TurnAt(mountPoint);
        if (!await turn.WaitAsync(TimeSpan.FromMilliseconds(stop.TimeoutMilliseconds), cancellation))
        {
            return TooLate;
        }

        try
        {
            return isUsedByOthers(service, mountPoint) ? null : await RunAsync(service, stop, cancellation);
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>
    /// What may be mounted already is mounted once: Filesystem refuses a directory with mounts below it, before it looks whether that directory itself is mounted.
    /// </summary>
    private async Task<AgentResult> StartAsync(ServiceName service, AgentInvocation start, CancellationToken cancellation)
    {
        if (SharedFileSystem.MountPointOf(start) is not { } mountPoint)
        {
            return await RunAsync(service, start, cancellation);
        }

        SemaphoreSlim turn = TurnAt(mountPoint);
        if (!await turn.WaitAsync(TimeSpan.FromMilliseconds(start.TimeoutMilliseconds), cancellation))
        {
            return TooLate;
        }

        try
        {
            AgentInvocation look = start with { Action = MonitorAction, Environment = start.Environment.SetItem("OCF_RESKEY_CRM_meta_name", MonitorAction) };
            AgentResult looked = await RunAsync(service, look, cancellation);
            return AgentMeaning.Judge(look.Class, looked) == ResourceRunState.Running ? looked : await RunAsync(service, start, cancellation);
        }
        finally
        {
            turn.Release();
        }
    }

    /// <summary>Another service that uses the mount must not get write errors.</summary>
    private async Task AbortAsync(ServiceName service, AgentInvocation abort, CancellationToken cancellation)
    {
        await clock.DelayAsync(AbortDelay, cancellation);
        if (!OwnOf(service, [abort]).IsEmpty)
        {
            await guard.RunAsync(service, abort, cancellation);
        }
    }

    private SemaphoreSlim TurnAt(string mountPoint) => _turns.GetOrAdd(mountPoint, static _ => new SemaphoreSlim(1));
}
