using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>
/// Fences what the ticker found due, one task for each node: claims it in the database, so that one replica alone works on it, and takes
/// one step of <see cref="FenceProcedure"/> after the other. Right before each agent the row is checked again (rule S6); a replica that
/// lost its claim runs nothing more.
/// </summary>
internal sealed class FencingWorker(
    IQuorumStore store, ActiveConfiguration configuration, IFenceAgents agents, FenceAgentSettings settings, QuorateOptions options,
    ReplicaView view, TimeProvider time, ILogger<FencingWorker> logger) : BackgroundService
{
    /// <summary>Claims that may wait; what is dropped is found due again at the next tick.</summary>
    private const int ClaimsMax = 256;

    /// <summary>What this replica's own work may take on top of an agent's time before another one takes over.</summary>
    private static readonly TimeSpan StepMargin = TimeSpan.FromSeconds(10);

    private readonly Channel<FencingClaim> _claims = Channel.CreateBounded<FencingClaim>(new BoundedChannelOptions(ClaimsMax) { SingleReader = true });
    private readonly ConcurrentDictionary<NodeName, Task> _working = new();
    private readonly FencePermit _permit = new(options, logger);
    private readonly FenceStepRunner _steps = new(agents, options.Replica, time);
    private readonly FenceTransactions _transactions = new(store, PatienceFor(settings.Timeout), time, logger);

    /// <summary>While its step stands still for no longer than this, a fencing is this replica's.</summary>
    private TimeSpan Patience => PatienceFor(settings.Timeout);

    /// <summary>Takes note of what is due; what this replica works on already is left alone.</summary>
    public void Offer(ImmutableArray<FencingClaim> due)
    {
        foreach (FencingClaim claim in _permit.Filter(due).Where(claim => !IsWorkingOn(claim.Node)))
        {
            _claims.Writer.TryWrite(claim);
        }
    }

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
            ImmutableArray<FenceMethod> methods =
                configuration.Current.FindNode(claim.Node) is { } node ? await agents.MethodsOfAsync(node, cancellationToken) : [];
            row = await RunAsync(work => work.Fences.ClaimAsync(claim, options.Replica, Patience), cancellationToken);
            if (row is not null)
            {
                logger.FencingBegins(row.Node.Value, row.Incarnation.Value, row.Claim, row.Reason);
                using Activity? span = Traces.Begin($"fence {row.Node}", await TraceAsync(row, cancellationToken));
                span?.SetTag("quorate.node", row.Node.Value).SetTag("quorate.incarnation", row.Incarnation.Value).SetTag("quorate.reason", row.Reason);
                await FenceAsync(row, methods, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The agent has been killed, so the other replicas need not wait for its timeout.
            await (row is null ? Task.CompletedTask : _transactions.ReleaseAsync(row));
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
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

    private async Task FenceAsync(FenceRow row, ImmutableArray<FenceMethod> methods, CancellationToken cancellationToken)
    {
        for (int round = row.Round; ; round++)
        {
            methods = await WithRemovedKeysAsync(row, methods, cancellationToken);
            (row, string? failure) = await RoundAsync(row, methods, round, cancellationToken);
            if (failure is null)
            {
                return;
            }

            if (round >= FenceProcedure.RoundsMax)
            {
                await GiveUpAsync(row, failure, cancellationToken);
                return;
            }

            logger.FencingRoundFailed(row.Node.Value, round, FenceProcedure.RoundsMax, failure);
            await Task.Delay(FenceProcedure.RoundPause, time, cancellationToken);
            if (!await RunAsync(work => work.Fences.NextRoundAsync(row, round + 1), cancellationToken))
            {
                return;
            }
        }
    }

    /// <summary>Goes through all methods once, or switches on what was switched off for an incarnation that has ended.</summary>
    /// <returns>
    /// The row as it has become, and why no method worked; null when there is nothing left to do, because it worked or because it is no
    /// longer this replica's.
    /// </returns>
    private async Task<(FenceRow Row, string? Failure)> RoundAsync(
        FenceRow row, ImmutableArray<FenceMethod> methods, int round, CancellationToken cancellationToken)
    {
        ImmutableArray<FenceResult> results = [];
        bool hasEnded = await RunAsync(work => work.Fences.HasEndedAsync(row), cancellationToken);
        while (true)
        {
            switch (FenceProcedure.Next(methods, results, row.SwitchedOff, hasEnded))
            {
                case FenceStep.Run run:
                    await PauseAsync(row, run, cancellationToken);
                    FenceRow next = After(row, methods, run) with
                    {
                        Patience = PatienceFor(agents.LimitOf(methods[run.Method].Devices[run.Device], run.Action)),
                    };
                    if (await RunAsync(work => work.Fences.StepAsync(next, run.Action), cancellationToken))
                    {
                        row = next;
                        results = results.Add(await RunAgentAsync(row, methods, round, run, cancellationToken));
                        break;
                    }

                    if (!hasEnded && await RunAsync(work => work.Fences.HasEndedAsync(row), cancellationToken))
                    {
                        hasEnded = true;
                        break;
                    }

                    await LeaveAsync(row, hasEnded, cancellationToken);
                    return (row, null);
                case FenceStep.Conclude conclude:
                    if (!await ConcludeAsync(row, conclude.Reason, cancellationToken))
                    {
                        logger.FencingNotOurs(row.Node.Value, row.Incarnation.Value);
                        return (row, null);
                    }

                    hasEnded = true;
                    break;
                case FenceStep.GiveUp giveUp:
                    return (row, giveUp.Reason);
                case FenceStep.StaysOff staysOff:
                    await EndAsync(row, FenceState.Done, CatalogueMessage.NodeStaysOff, staysOff.Reason, cancellationToken);
                    return (row, null);
                default:
                    await RunAsync(work => work.Fences.EndAsync(row, FenceState.Done), cancellationToken);
                    return (row, null);
            }
        }
    }

    private static TimeSpan PatienceFor(TimeSpan agentLimit) => agentLimit + FenceProcedure.RoundPause + StepMargin;

    /// <summary>Waits before a step and renews the claim meanwhile. Returns early once the incarnation has ended.</summary>
    private async Task PauseAsync(FenceRow row, FenceStep.Run run, CancellationToken cancellationToken)
    {
        for (TimeSpan left = run.Pause; left > TimeSpan.Zero; left -= FenceProcedure.RoundPause)
        {
            if (!await RunAsync(work => work.Fences.StepAsync(row, run.Action), cancellationToken))
            {
                return;
            }

            await Task.Delay(left < FenceProcedure.RoundPause ? left : FenceProcedure.RoundPause, time, cancellationToken);
        }
    }

    /// <summary>A key that an earlier round removed cannot be found registered again; it only has to be still absent.</summary>
    private async Task<ImmutableArray<FenceMethod>> WithRemovedKeysAsync(
        FenceRow row, ImmutableArray<FenceMethod> methods, CancellationToken cancellationToken)
    {
        foreach ((int index, FenceMethod method) in methods.Index())
        {
            foreach ((int position, FenceDevice device) in method.Devices.Index().Where(pair => pair.Item.Proof == FenceProof.KeyRemoval))
            {
                if (await RunAsync(work => work.Fences.WasKeyRemovedAsync(row, method.Name, device.Name, position), cancellationToken))
                {
                    FenceDevice removed = device with { Proof = FenceProof.Status };
                    methods = methods.SetItem(index, method with { Devices = methods[index].Devices.SetItem(position, removed) });
                }
            }
        }

        return methods;
    }

    /// <summary>The row with the device that a step may switch off, to be stored before it does.</summary>
    private static FenceRow After(FenceRow row, ImmutableArray<FenceMethod> methods, FenceStep.Run run)
    {
        FenceDevice device = methods[run.Method].Devices[run.Device];
        FenceTarget target = new(run.Method, run.Device, device.Name);
        bool isKept = run.Action != FenceAction.Off || device.StaysOff || row.SwitchedOff.Contains(target);
        return isKept ? row : row with { SwitchedOff = row.SwitchedOff.Add(target) };
    }

    /// <summary>It may take no step now. What waits to be switched on only is left to be taken up once the node's later life is done with.</summary>
    private async Task LeaveAsync(FenceRow row, bool hasEnded, CancellationToken cancellationToken)
    {
        logger.FencingNotOurs(row.Node.Value, row.Incarnation.Value);
        if (hasEnded)
        {
            await RunAsync(work => work.Fences.EndAsync(row, FenceState.Failed), cancellationToken);
        }
    }

    private async Task<FenceResult> RunAgentAsync(
        FenceRow row, ImmutableArray<FenceMethod> methods, int round, FenceStep.Run run, CancellationToken cancellationToken)
    {
        FenceDevice device = methods[run.Method].Devices[run.Device];
        using Activity? span = Traces.Within($"fence agent {FenceProcedure.Text(run.Action)} {device.Name}");
        (FenceResult result, FenceAttempted attempt) =
            await _steps.RunAsync(row.Node, row.Incarnation, round, methods, run, cancellationToken);
        span?.SetTag("quorate.agent", device.Agent).SetTag("quorate.outcome", attempt.Outcome).SetTag("quorate.round", round);
        string told = FenceProcedure.Describe(methods, result);
        logger.FenceAgentEnded(row.Node.Value, told);
        await RunAsync(work => RecordAsync(work, attempt, run.Device, result, told), cancellationToken);
        return result;
    }

    /// <summary>Keeps and tells what came of a run; a failure that stays as it was is raised once and not every minute.</summary>
    private async Task<bool> RecordAsync(IQuorumTransaction work, FenceAttempted attempt, int position, FenceResult result, string told)
    {
        bool isFailure = result.Outcome is FenceOutcome.Failed or FenceOutcome.TimedOut or FenceOutcome.Unstartable;
        bool isKnown = isFailure && FenceFailure.IsAsBefore(result, await work.Fences.FindLastAsync(attempt, position));
        FenceAttempted kept = isKnown ? attempt with { Detail = FenceFailure.AsBefore(attempt.Detail) } : attempt;
        await work.Fences.RecordAsync(kept, position);
        await work.PublishAsync(kept, attempt.Node.Value);
        if (isFailure && !isKnown)
        {
            logger.FenceDeviceFailed(attempt.Node.Value, told);
            await work.RaiseAsync(CatalogueMessage.FenceDeviceFailed, attempt.Node, attempt.Node.Value, told);
        }

        return true;
    }

    /// <summary>The devices are proven off: that incarnation runs nothing any more (rule S6).</summary>
    /// <returns>False when the claim is no longer this replica's: then whoever has it proves it again.</returns>
    private async Task<bool> ConcludeAsync(FenceRow row, string reason, CancellationToken cancellationToken)
    {
        bool isStored = await RunAsync(
            async work =>
            {
                // The lease is locked before the fence row, as an order to fence locks them: the other way round both could wait for ever.
                ILeaseStore leases = work.Leases;
                LeaseRow? known = await leases.FindAsync(row.Node, row.Incarnation);
                if (!await work.Fences.StepAsync(row, action: null))
                {
                    return false;
                }

                if (known is not { HasEnded: false } lease)
                {
                    return true;
                }

                // Read under its lock, so it still is what is changed.
                await leases.ChangeStateAsync(lease, lease.Become(LeaseState.Fenced, time.GetUtcNow(), $"fenced by {reason}"));
                await work.RaiseAsync(CatalogueMessage.NodeFenced, row.Node, row.Node.Value, reason);
                return true;
            },
            cancellationToken);
        if (isStored)
        {
            logger.NodeFenced(row.Node.Value, reason);
            view.Kick();
        }

        return isStored;
    }

    /// <summary>Every round failed. Whether that is tried again by itself depends on the node: <see cref="FencingDue"/> says.</summary>
    private async Task GiveUpAsync(FenceRow row, string failure, CancellationToken cancellationToken)
    {
        string why = await RunAsync(
            async work =>
            {
                ILeaseStore leases = work.Leases;
                LeaseRow? lease = await leases.FindAsync(row.Node, row.Incarnation);
                return FenceOrder.Explain(lease, (await leases.ReadStateAsync()).State, failure);
            },
            cancellationToken);
        await EndAsync(row, FenceState.Failed, CatalogueMessage.FencingFailed, why, cancellationToken);
    }

    /// <summary>Ends this replica's work on it with something a person has to know.</summary>
    private async Task EndAsync(FenceRow row, FenceState state, CatalogueMessage message, string why, CancellationToken cancellationToken)
    {
        bool isStored = await RunAsync(
            async work =>
            {
                if (!await work.Fences.EndAsync(row, state))
                {
                    return false;
                }

                await work.RaiseAsync(message, row.Node, row.Node.Value, why);
                return true;
            },
            cancellationToken);
        if (isStored && message == CatalogueMessage.FencingFailed)
        {
            logger.FencingFailed(row.Node.Value, why);
        }
        else if (isStored)
        {
            logger.NodeStaysOff(row.Node.Value, why);
        }
    }

    private Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellationToken) =>
        _transactions.RunAsync(body, cancellationToken);
}
