using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Exports;
using Quorate.Executor.Service.Bus;
using Quorate.Hosting.Bus;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Exports;

/// <summary>
/// Has this node's rmtab service bring the NFS clients of an export up to date: right before its agent starts it, and right after it was
/// stopped, while its file system is still mounted. An export never waits for long, and never fails for it: what did not work is said.
/// A directory may be exported to several clients, each a resource of its own; it leaves with the last of them.
/// </summary>
/// <param name="node">This node.</param>
/// <param name="incarnation">Whose queue the answers come to.</param>
/// <param name="bus">Leads to the rmtab service.</param>
/// <param name="messages">Where #64, #65 and #72 go.</param>
/// <param name="logger">Tells why.</param>
internal sealed class ExportHandshake(NodeName node, Incarnation incarnation, IExecutorBus bus, MessageRaiser messages, ILogger logger)
{
    /// <summary>How long a start waits for the clients of before. Without them some get stale handles, so this is generous.</summary>
    private static readonly TimeSpan TakeWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>How long a stop waits for the last look. Another node may be waiting for this stop.</summary>
    private static readonly TimeSpan HandOverWaitMax = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<ServiceName, Run> _runs = new();
    private readonly ConcurrentDictionary<string, TaskCompletionSource<RmtabSynced>> _waiting = new();

    /// <summary>Services with a directory about which no answer came. Until one does, their other exports are asked about and not waited for.</summary>
    private readonly ConcurrentDictionary<ServiceName, string> _unanswered = new();

    /// <summary>Null unless the executor starts the rmtab service.</summary>
    public RmtabUnit? Unit { get; init; }

    /// <summary>From now on the service runs by this tree.</summary>
    /// <param name="service">Which.</param>
    /// <param name="epoch">Of the order that started it here.</param>
    /// <param name="tree">Null where it is not known; then it exports nothing that could be prepared.</param>
    public void Note(ServiceName service, long epoch, ResourceNode? tree)
    {
        bool isSameRun = _runs.TryGetValue(service, out Run? before) && before.Epoch == epoch;
        HashSet<string> released = isSameRun ? before!.Released : []; // a run that was found
        if (!isSameRun)
        {
            // What did not answer when the service left may long be back.
            _unanswered.TryRemove(service, out _);
        }

        _runs[service] = new Run(epoch, tree is null ? ExportedTree.None : ExportedTree.Of(tree), released);
    }

    /// <summary>To be called before an agent runs.</summary>
    public async Task BeforeAsync(ServiceName service, AgentInvocation run, CancellationToken cancellation)
    {
        if (run.Action == "start" && ExportRun.DirectoryOf(run) is { } directory)
        {
            // Whatever becomes of it: one that fails may have exported something.
            _runs.GetValueOrDefault(service)?.Up.Add((run.Resource, directory));
            await (Unit?.StartAsync().WaitAsync(cancellation) ?? Task.CompletedTask);
            await TakeAsync(service, directory, cancellation);
        }
    }

    /// <summary>To be called after an agent ran.</summary>
    public async Task AfterAsync(ServiceName service, AgentInvocation run, AgentResult result, CancellationToken cancellation)
    {
        if (ExportRun.DirectoryOf(run) is not { } directory)
        {
            return;
        }

        if (run.Action == "stop")
        {
            await LeaveAsync(service, run.Resource, directory, cancellation);
        }
        else if (run.Action is "monitor" or "status" && result.IsSuccess && _runs.ContainsKey(service))
        {
            // An rmtab service that was started anew learns what it has to keep. Nobody waits for the answer.
            await SendAsync(Request(service, directory, RmtabPhase.Take), cancellation);
        }
    }

    /// <summary>To be called once a service has started, addresses included.</summary>
    public Task RecoverLocksAsync(ServiceName service, CancellationToken cancellation) => RecoverLocksAsync(service, static (_, _) => true, cancellation);

    /// <summary>To be called once part of a running service has started again. Whoever held locks in a directory that had left meanwhile has lost them.</summary>
    public Task RecoverReleasedLocksAsync(ServiceName service, CancellationToken cancellation) =>
        RecoverLocksAsync(service, static (run, directory) => run.Released.Contains(directory), cancellation);

    /// <summary>An answer came.</summary>
    public void Take(RmtabSynced answer)
    {
        foreach (KeyValuePair<ServiceName, string> answered in _unanswered.Where(entry => entry.Value == answer.MountPoint))
        {
            _unanswered.TryRemove(answered);
        }

        if (_waiting.TryRemove(answer.RequestId, out TaskCompletionSource<RmtabSynced>? waiting))
        {
            waiting.TrySetResult(answer);
        }
    }

    private async Task RecoverLocksAsync(ServiceName service, Func<Run, string, bool> isAffected, CancellationToken cancellation)
    {
        if (!_runs.TryGetValue(service, out Run? run) || !run.Exported.KeepsLocks)
        {
            return;
        }

        foreach (string directory in run.Exported.Directories.Where(path => isAffected(run, path)))
        {
            if (await SendAsync(Request(service, directory, RmtabPhase.RecoverLocks), cancellation) is { } problem)
            {
                messages.Raise(CatalogueMessage.NfsSyscallFailed, service, "takeover of lock holders", $"{problem}; clients do not reclaim their locks");
            }

            run.Released.Remove(directory);
        }
    }

    private async Task TakeAsync(ServiceName service, string directory, CancellationToken cancellation)
    {
        (RmtabSynced? answer, string problem) = await AskAsync(Request(service, directory, RmtabPhase.Take), TakeWaitMax, cancellation);
        if (answer is null)
        {
            logger.ExportNotPrepared(service.Value, directory, problem);
            messages.Raise(CatalogueMessage.MountPointNotValidated, service, directory);
            messages.Raise(CatalogueMessage.NfsFailoverWillMalfunction, service, directory);
        }
    }

    /// <summary>An export has stopped. As long as another client has the directory, it stays: the kernel would release the locks of that one as well.</summary>
    private async Task LeaveAsync(ServiceName service, string resource, string directory, CancellationToken cancellation)
    {
        if (_runs.TryGetValue(service, out Run? run))
        {
            run.Up.Remove((resource, directory));
            if (run.Up.Any(export => export.Directory == directory))
            {
                // With an answer: a look that came after the hand-over, which may follow at once, would begin anew.
                await AskAsync(Request(service, directory, RmtabPhase.Take), HandOverWaitMax, cancellation);
                return;
            }

            run.Released.Add(directory);
        }

        await HandOverAsync(service, directory, cancellation);
    }

    private async Task HandOverAsync(ServiceName service, string directory, CancellationToken cancellation)
    {
        (RmtabSynced? answer, string problem) = await AskAsync(Request(service, directory, RmtabPhase.HandOver), HandOverWaitMax, cancellation);
        if (answer is null or { Problems.Count: > 0 })
        {
            messages.Raise(CatalogueMessage.ExportNotHandedOver, service, directory, answer is null ? problem : string.Join("; ", answer.Problems));
        }
    }

    private async Task<(RmtabSynced? Answer, string Problem)> AskAsync(SyncRmtab request, TimeSpan longest, CancellationToken cancellation)
    {
        TaskCompletionSource<RmtabSynced> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiting[request.RequestId] = answer;
        try
        {
            return await ExchangeAsync().WaitAsync(_unanswered.ContainsKey(request.Service) ? TimeSpan.Zero : longest, cancellation);
        }
        catch (TimeoutException)
        {
            _unanswered.TryAdd(request.Service, request.MountPoint);
            return (null, $"the rmtab service did not respond within {longest.TotalSeconds:0} s");
        }
        finally
        {
            _waiting.TryRemove(request.RequestId, out _);
        }

        async Task<(RmtabSynced?, string)> ExchangeAsync() =>
            await SendAsync(request, cancellation) is { } problem ? (null, problem) : (await answer.Task, "");
    }

    /// <summary>Sends without waiting for an answer.</summary>
    /// <returns>Why that did not work, or null. Nothing is thrown for it: no agent's run may fail because of a table.</returns>
    private async Task<string?> SendAsync(SyncRmtab request, CancellationToken cancellation)
    {
        try
        {
            return await bus.AskRmtabAsync(request, cancellation) switch
            {
                SendOutcome.NoQueue => "no rmtab service runs on this node",
                SendOutcome.NoBroker => "the broker is unavailable",
                _ => null,
            };
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            return failure.Message;
        }
    }

    private SyncRmtab Request(ServiceName service, string directory, RmtabPhase phase)
    {
        Run? run = _runs.GetValueOrDefault(service);
        ExportedTree exported = run?.Exported ?? ExportedTree.None;
        return new SyncRmtab
        {
            RequestId = Guid.NewGuid().ToString("N"),
            Node = node,
            Incarnation = incarnation,
            Service = service,
            Epoch = run?.Epoch ?? 0,
            MountPoint = directory,
            Phase = phase,
            KeepsLocks = exported.KeepsLocks,
            Addresses = exported.Addresses,
        };
    }

    /// <summary>A service as it runs here. Nobody but its actor changes it, which does one thing after another.</summary>
    private sealed class Run(long epoch, ExportedTree exported, HashSet<string> released)
    {
        public long Epoch { get; } = epoch;

        public ExportedTree Exported { get; } = exported;

        /// <summary>The exports that may be up.</summary>
        public HashSet<(string Resource, string Directory)> Up { get; } = [.. exported.Exports];

        /// <summary>Directories that left while the service went on, and with them the locks.</summary>
        public HashSet<string> Released { get; } = released;
    }
}
