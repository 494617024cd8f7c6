using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Claims the fences that are due and that the policy permits, and runs one task for each node.</summary>
internal sealed class FencingWorker(
    IQuorumStore store, ActiveConfiguration configuration, IFenceAgents agents, FenceAgentSettings settings, QuorateOptions options,
    ReplicaView view, FencePermit permit, FenceWaits waits, PowerDebts debts, Generations generations, TimeProvider time,
    ILogger<FencingWorker> logger) : BackgroundService
{
    /// <summary>Claims that may wait; what is dropped is found due again at the next tick.</summary>
    private const int ClaimsMax = 256;

    /// <summary>In a pair, quorate-pair must find the peer off before the database returns.</summary>
    private static readonly TimeSpan PairTakeoverWait = TimeSpan.FromSeconds(30);

    private readonly Channel<FencingClaim> _claims = Channel.CreateBounded<FencingClaim>(new BoundedChannelOptions(ClaimsMax) { SingleReader = true });
    private readonly ConcurrentDictionary<NodeName, Task> _working = new();
    private readonly FenceTransactions _transactions = new(store, ClaimedFence.PatienceFor(settings.Timeout), time, logger);

    /// <summary>While its step stands still for no longer than this, a fencing is this replica's.</summary>
    private TimeSpan Patience => ClaimedFence.PatienceFor(settings.Timeout);

    /// <summary>Takes note of what is due; what this replica works on already is left alone.</summary>
    public void Offer(ImmutableArray<FencingClaim> due)
    {
        foreach (FencingClaim claim in due.Where(
            claim => !permit.IsLeftToOthers(claim.Node) && !IsWorkingOn(claim.Node) && !permit.FindVoted().Contains(claim.Node)))
        {
            _claims.Writer.TryWrite(claim);
        }
    }

    /// <summary>Claims a fence that began without the database, and finishes it. Returns false if it cannot be claimed now.</summary>
    public async Task<bool> TryContinueAsync(
        FencingClaim claim, ClusterNode node, FenceRound round, ImmutableArray<FenceTarget> switchedOff, CancellationToken cancellation)
    {
        FenceRow? row = null;
        try
        {
            row = await IfPermittedAsync(claim, new(store, Patience, time, logger) { Deadline = TimeSpan.Zero }, ClaimAsync, cancellation);
            await (row is null ? Task.CompletedTask : NewFence(claim, row, node, cancellation).ContinueAsync(round, cancellation));
        }
        catch (Exception failure) when (FenceTransactions.IsOutage(failure))
        {
            logger.FencingInterrupted(claim.Node.Value, failure.Message);
        }

        return row is not null;

        // The transaction that stored the fence has claimed it for this replica.
        async Task<FenceRow?> ClaimAsync(IFenceStore fences) =>
            (await fences.ReadOpenAsync()).FirstOrDefault(open => open.State == FenceState.Running && !IsWorkingOn(open.Node)
                && (open.Node, open.Incarnation, open.Replica) == (claim.Node, claim.Incarnation, options.Replica))
            ?? await ClaimForAsync(fences, claim, options.Replica, switchedOff);
    }

    /// <summary>Stores what a replica has switched off without a claim. If that replica does not continue, another does.</summary>
    public async Task<FenceRow?> ClaimForAsync(IFenceStore fences, FencingClaim claim, string replica, ImmutableArray<FenceTarget> off) =>
        await fences.ClaimAsync(claim, replica, Patience) is { } claimed && claimed with { SwitchedOff = off } is var owing
        && await fences.StepAsync(owing, action: null) ? owing : null;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                FencingClaim claim = await _claims.Reader.ReadAsync(stoppingToken);
                if (!IsWorkingOn(claim.Node))
                {
                    _working[claim.Node] = FenceSafelyAsync(claim, stoppingToken);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping: agents under way are ended, and another replica takes over.
        }

        await Task.WhenAll(_working.Values);
    }

    private async Task FenceSafelyAsync(FencingClaim claim, CancellationToken cancellationToken)
    {
        // SQLite runs statements synchronously, and the claims of other nodes must not wait for them.
        await Task.Yield();
        FenceRow? row = null;
        try
        {
            ClusterNode? node = configuration.Current.FindNode(claim.Node);
            bool isDrill = claim.Seen is { IsDrill: true } && view.Arbiter.Drained.Contains(claim.Node);
            ImmutableArray<FenceMethod> methods = node is null ? [] : view.FenceEvidence.GetValueOrDefault(node.Name, FenceEvidence.None)
                .Restrict(node, await agents.MethodsOfAsync(node, cancellationToken), isDrill);
            row = await IfPermittedAsync(
                claim, _transactions, fences => fences.ClaimAsync(claim, options.Replica, Patience), cancellationToken);
            if (row is not null)
            {
                logger.FencingBegins(row.Node.Value, row.Incarnation.Value, row.Claim, row.Reason);
                using Activity? span = Traces.Begin($"fence {row.Node}", await TraceAsync(row, cancellationToken));
                span?.SetTag("quorate.node", row.Node.Value).SetTag("quorate.incarnation", row.Incarnation.Value).SetTag("quorate.reason", row.Reason);
                await NewFence(claim, row, node, cancellationToken).RunAsync(methods, cancellationToken);
                await debts.ForgetAsync(row.Node);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The agent has been killed, so the other replicas need not wait for its timeout.
            await (row is null ? Task.CompletedTask : _transactions.ReleaseAsync(row));
        }
        catch (Exception failure) when (FenceTransactions.IsOutage(failure))
        {
            logger.FencingInterrupted(claim.Node.Value, failure.Message);
        }
    }

    /// <summary>Where the trace of the loss stands, or of the order to fence; null when there is none.</summary>
    private async Task<string?> TraceAsync(FenceRow row, CancellationToken cancellationToken) => (await RunAsync(
        work => work.Leases.TracesAsync([(row.Node, row.Incarnation)]), cancellationToken))
        .GetValueOrDefault(row.Node);

    /// <summary>Asked of the task itself: one that ends before it is noted down would stay noted, and the node never be fenced again.</summary>
    private bool IsWorkingOn(NodeName node) => _working.TryGetValue(node, out Task? task) && !task.IsCompleted;

    /// <summary>Runs the body in the transaction in which the policy permits the fence. Returns null if it does not.</summary>
    private async Task<FenceRow?> IfPermittedAsync(
        FencingClaim claim, FenceTransactions transactions, Func<IFenceStore, Task<FenceRow?>> body, CancellationToken cancellation)
    {
        FenceCase fence = await permit.SurveyAsync(
            new(claim.Node) { IsOrdered = claim.Seen is { State: not FenceState.Failed }, IsForced = claim.Seen is { IsForced: true } },
            cancellation);
        // The step before a device acts waits for the disk, and fails if the claim was lost.
        return await transactions.RunAsync(
            CommitWait.None,
            async work => waits.Note(claim.Node, claim.Incarnation, await permit.FindObstacleAsync(work, fence, claim.Incarnation))
                ? await body(work.Fences) : null,
            cancellation);
    }

    private ClaimedFence NewFence(FencingClaim claim, FenceRow row, ClusterNode? node, CancellationToken cancellation)
    {
        FenceTransactions own = new(store, Patience, time, logger);
        return new(row, agents, own, new(node, own, generations, view, time, logger), time, logger)
        {
            IsPermittedAsync = async () =>
                await IfPermittedAsync(claim, own, _ => Task.FromResult<FenceRow?>(row), cancellation) is not null,
            MayCutNow = () => claim.Seen is { IsForced: true } || !permit.IsPeerRacing(row.Node),
            Debts = debts,
            DatabaseWait = options.PairFenceFile.Length > 0 ? PairTakeoverWait : ClaimedFence.StepMargin,
        };
    }

    private Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellationToken) =>
        _transactions.RunAsync(body, cancellationToken);
}
