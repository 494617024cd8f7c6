using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Guard;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Operations;

/// <summary>Mounts a file system that several services of this node share once, and unmounts it with the last of them.</summary>
/// <remarks>
/// There is no reference count, unlike in rgmanager. A stop first releases the mount point and then checks for other users, so that
/// the last of several concurrent stops unmounts it. The starts and stops of other resources pass through unchanged.
/// </remarks>
internal sealed class SharedMounts(
    ResourceRunner resources, GuardClient guard, Func<ServiceName, string, bool> isUsedByOthers, BootClock clock)
{
    private const string MonitorAction = "monitor";

    private static readonly AgentResult LockTimedOut =
        new() { End = AgentEnd.TimedOut, Reason = "another service was still mounting or unmounting the shared file system" };

    /// <summary>How long a stop waits for a silent NFS server. Less than the usual stop timeouts of units and agents.</summary>
    private static readonly TimeSpan AbortDelay = TimeSpan.FromSeconds(60);

    /// <summary>A lock for each mount point, so that no start finds a file system mounted while it is being unmounted.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _locks = new(StringComparer.Ordinal);

    /// <summary>Omits the file systems that other services use here, because their state says nothing about this service.</summary>
    public ImmutableArray<AgentInvocation> OwnOf(ServiceName service, ImmutableArray<AgentInvocation> monitors) =>
        monitors.RemoveAll(run => SharedFileSystem.MountPointOf(run) is { } mountPoint && isUsedByOthers(service, mountPoint));

    /// <summary>Runs a start, unless it would mount a shared file system again.</summary>
    /// <remarks>The Filesystem agent refuses a directory with mounts below it before it checks whether that is mounted itself.</remarks>
    public async Task<AgentResult> StartAsync(ServiceName service, AgentInvocation start, CancellationToken cancellation)
    {
        if (SharedFileSystem.MountPointOf(start) is not { } mountPoint)
        {
            return await resources.RunAsync(service, start, cancellation);
        }

        AgentInvocation monitor =
            start with { Action = MonitorAction, Environment = start.Environment.SetItem("OCF_RESKEY_CRM_meta_name", MonitorAction) };
        return await WithLockAsync(mountPoint, start, MountAsync, cancellation) ?? LockTimedOut;

        async Task<AgentResult?> MountAsync() =>
            await resources.RunAsync(service, monitor, cancellation) is var found
            && AgentMeaning.Judge(monitor.Class, found) == ResourceRunState.Running
                ? found : await resources.RunAsync(service, start, cancellation);
    }

    /// <summary>Runs a stop. Returns null instead if it would unmount a file system that other services use.</summary>
    /// <remarks><paramref name="release"/> is called first. It is null if the service continues to use the mount point.</remarks>
    public async Task<AgentResult?> StopAsync(
        ServiceName service, AgentInvocation stop, Action<string>? release, CancellationToken cancellation)
    {
        if (SharedFileSystem.MountPointOf(stop) is not { } mountPoint)
        {
            return await resources.RunAsync(service, stop, cancellation);
        }

        release?.Invoke(mountPoint);

        // Checked before taking the lock as well, so that another service's hanging mount does not delay this stop.
        return isUsedByOthers(service, mountPoint) ? null : await WithLockAsync(mountPoint, stop, UnmountAsync, cancellation);

        async Task<AgentResult?> UnmountAsync() =>
            isUsedByOthers(service, mountPoint) ? null : await resources.RunAsync(service, stop, cancellation);
    }

    /// <summary>Aborts the requests to a silent NFS server after a delay, unless another service would get write errors.</summary>
    public async Task AbortAsync(ServiceName service, AgentInvocation abort, CancellationToken cancellation)
    {
        await clock.DelayAsync(AbortDelay, cancellation);
        if (!OwnOf(service, [abort]).IsEmpty)
        {
            await guard.RunAsync(service, abort, cancellation);
        }
    }

    /// <summary>Waits no longer than the run's timeout, so that the users of a silent server fail together and not in turn.</summary>
    private async Task<AgentResult?> WithLockAsync(
        string mountPoint, AgentInvocation run, Func<Task<AgentResult?>> work, CancellationToken cancellation)
    {
        SemaphoreSlim mountLock = _locks.GetOrAdd(mountPoint, static _ => new SemaphoreSlim(1));
        if (!await mountLock.WaitAsync(TimeSpan.FromMilliseconds(run.TimeoutMilliseconds), cancellation))
        {
            return LockTimedOut;
        }

        try
        {
            return await work();
        }
        finally
        {
            mountLock.Release();
        }
    }
}
