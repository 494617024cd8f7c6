using System.Collections.Immutable;
using System.Diagnostics;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Telemetry.Tracing;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Takes the steps of a fence that this replica has claimed. Before each agent, the claim is checked again (rule S6).</summary>
/// <param name="claimed">The row as the claim left it.</param>
/// <param name="agents">Run the devices.</param>
/// <param name="transactions">Of this fence alone.</param>
/// <param name="ledger">Uses the same transactions.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The worker's.</param>
internal sealed class ClaimedFence(
    FenceRow claimed, IFenceAgents agents, FenceTransactions transactions, FenceLedger ledger, TimeProvider time, ILogger logger)
{
    /// <summary>What this replica's own work may take on top of an agent's time before another one takes over.</summary>
    public static readonly TimeSpan StepMargin = TimeSpan.FromSeconds(10);

    private FenceRow _row = claimed;

    /// <summary>Asks the <see cref="FencePolicy"/> again.</summary>
    public required Func<Task<bool>> IsPermittedAsync { get; init; }

    /// <summary>Needs no database, and so is still true when the agent starts.</summary>
    public required Func<bool> MayCutNow { get; init; }

    public required PowerDebts Debts { get; init; }

    /// <summary>How long a node that may be off waits for the database, which may need that node.</summary>
    public required TimeSpan DatabaseWait { get; init; }

    /// <summary>How long a claim lasts without a step.</summary>
    public static TimeSpan PatienceFor(TimeSpan agentLimit) => agentLimit + FenceProcedure.RoundPause + StepMargin;

    public async Task RunAsync(ImmutableArray<FenceMethod> methods, CancellationToken cancellation) =>
        await ContinueAsync(NewRound(await WithRemovedKeysAsync(_row, methods, cancellation), _row.Round), cancellation);

    /// <summary>Continues a round, which may have begun without a claim.</summary>
    public async Task ContinueAsync(FenceRound round, CancellationToken cancellation)
    {
        transactions.Deadline = round.Results.IsEmpty || _row.SwitchedOff.IsEmpty ? null : DatabaseWait;
        try
        {
            await ledger.RecordAsync(round, cancellation);
            while (await RoundAsync(round, cancellation) is { } failure)
            {
                int roundsMax = FenceProcedure.RoundsMaxAfter(round.Methods, round.Results);
                if (round.Number >= roundsMax)
                {
                    await ledger.GiveUpAsync(_row, failure, cancellation);
                    return;
                }

                logger.FencingRoundFailed(_row.Node.Value, round.Number, roundsMax, failure);
                await PrepareRetryAsync(round, cancellation);
                await Task.Delay(FenceProcedure.RoundPause, time, cancellation);
                if (!await RunAsync(work => work.Fences.NextRoundAsync(_row, round.Number + 1), cancellation))
                {
                    return;
                }

                round = NewRound(await WithRemovedKeysAsync(_row, round.Methods, cancellation), round.Number + 1);
            }
        }
        catch (Exception failure) when (FenceTransactions.IsOutage(failure) && transactions.Deadline is not null)
        {
            await FinishAloneAsync(round, cancellation);
        }
    }

    private FenceRound NewRound(ImmutableArray<FenceMethod> methods, int number) => new(agents, _row.Node, methods, time)
    {
        Replica = _row.Replica, Incarnation = _row.Incarnation, Number = number,
        Log = text => logger.FenceAgentEnded(_row.Node.Value, text),
    };

    /// <summary>Goes through all methods once. Returns why none worked; null if this replica has nothing left to do.</summary>
    private async Task<string?> RoundAsync(FenceRound round, CancellationToken cancellation)
    {
        bool hasEnded = await RunAsync(work => work.Fences.HasEndedAsync(_row), cancellation);
        while (true)
        {
            switch (FenceProcedure.Next(round.Methods, round.Results, _row.SwitchedOff, hasEnded))
            {
                case FenceStep.Run run when await TryStepAsync(round, run, cancellation):
                    break;
                case FenceStep.Run when !hasEnded && await RunAsync(work => work.Fences.HasEndedAsync(_row), cancellation):
                    // A watchdog's time can pass before a slow device responds. A drill needs the device's result all the same.
                    if (_row.IsDrill && await round.VerifyAsync(cancellation) is { } late)
                    {
                        await ledger.ConcludeAsync(_row, round, late, cancellation);
                    }

                    hasEnded = true;
                    break;
                case FenceStep.Conclude proof when await ledger.ConcludeAsync(_row, round, proof, cancellation):
                    hasEnded = true;
                    break;
                case FenceStep.Run or FenceStep.Conclude:
                    await LeaveAsync(round, hasEnded, cancellation);
                    return null;
                case FenceStep.GiveUp giveUp:
                    return giveUp.Reason;
                case FenceStep.StaysOff staysOff:
                    await ledger.EndAsync(_row, FenceState.Done, CatalogueMessage.NodeStaysOff, staysOff.Reason, cancellation);
                    return null;
                default:
                    await RunAsync(work => work.Fences.EndAsync(_row, FenceState.Done), cancellation);
                    return null;
            }
        }
    }

    private async Task<bool> TryStepAsync(FenceRound round, FenceStep.Run run, CancellationToken cancellation)
    {
        await PauseAsync(_row, run, cancellation);
        bool followsClaim = round.Number == _row.Round && round.Results.IsEmpty && run.Pause == TimeSpan.Zero;
        FenceDevice device = round.Methods[run.Method].Devices[run.Device];
        ImmutableArray<FenceTarget> owed = _row.SwitchedOff;
        FenceRow next = _row with
        {
            SwitchedOff = OwedPower.After(owed, round.Methods, run, outcome: null),
            Patience = PatienceFor(agents.LimitOf(device, run.Action)),
        };
        CommitWait wait = run.Action is FenceAction.Status or FenceAction.CheckKey ? CommitWait.None : CommitWait.BeforeRelease;
        if ((round.Begins(run) && !followsClaim && !await IsPermittedAsync())
            || !await transactions.RunAsync(wait, work => work.Fences.StepAsync(next, run.Action), cancellation))
        {
            return false;
        }

        _row = next;
        await NoteDebtAsync(run, device);
        if (round.Begins(run) && !MayCutNow())
        {
            return false;
        }

        using Activity? span = Traces.Within($"fence agent {FenceProcedure.Text(run.Action)} {device.Name}");
        FenceAttempted attempt = await round.RunAsync(run, cancellation);
        span?.SetTag("quorate.agent", device.Agent).SetTag("quorate.outcome", attempt.Outcome).SetTag("quorate.round", round.Number);
        _row = _row with { SwitchedOff = OwedPower.After(owed, round.Methods, run, round.Results[^1].Outcome) };
        await (_row.SwitchedOff.Length == next.SwitchedOff.Length ? Task.CompletedTask : NoteDebtAsync(run, device));
        transactions.Deadline = _row.SwitchedOff.IsEmpty ? null : DatabaseWait;
        await ledger.RecordAsync(round, cancellation);
        return true;
    }

    private Task NoteDebtAsync(FenceStep.Run run, FenceDevice device) => run.Action != FenceAction.Off ? Task.CompletedTask
        : Debts.SetAsync(_row.Node, device, isOwed: _row.SwitchedOff.Contains(new(run.Method, run.Device, device.Name)));

    private async Task PrepareRetryAsync(FenceRound round, CancellationToken cancellation)
    {
        foreach (FenceStep.Run run in FenceProcedure.BeforeRetry(round.Methods, round.Results))
        {
            _row = _row with { Patience = PatienceFor(agents.LimitOf(round.Methods[run.Method].Devices[run.Device], run.Action)) };
            // The step serves the next power-off, so it has the conditions of one.
            if (await RunAsync(work => work.Fences.StepAsync(_row, FenceAction.Off), cancellation))
            {
                await round.RunAsync(run, cancellation);
                await ledger.RecordAsync(round, cancellation);
            }
        }
    }

    /// <summary>The next step is not permitted. Devices of an ended incarnation wait until a later one is no longer being fenced.</summary>
    private async Task LeaveAsync(FenceRound round, bool hasEnded, CancellationToken cancellation)
    {
        logger.FencingNotOurs(_row.Node.Value, _row.Incarnation.Value);
        if (hasEnded)
        {
            await RunAsync(work => work.Fences.EndAsync(_row, FenceState.Failed), cancellation);
        }
        else if (!_row.SwitchedOff.IsEmpty && await RunAsync(work => work.Fences.StepAsync(_row, action: null), cancellation))
        {
            await FinishAloneAsync(round, cancellation);
        }
        else
        {
            await RunAsync(work => work.Fences.ReleaseAsync(_row), cancellation);
        }
    }

    /// <summary>Verifies what was switched off and switches it on, but cuts off nothing more. The proof is stored afterwards.</summary>
    private async Task FinishAloneAsync(FenceRound round, CancellationToken cancellation)
    {
        logger.FencingFinishesAlone(_row.Node.Value);
        transactions.Deadline = null;
        FenceStep.Conclude? proof = await round.VerifyAsync(cancellation);
        string? failure = await round.SwitchOnAsync(_row.SwitchedOff, cancellation);
        if (failure is not null)
        {
            logger.NodeStaysOff(_row.Node.Value, failure);
        }
        else
        {
            await Debts.ForgetAsync(_row.Node);
        }

        await ledger.RecordAsync(round, cancellation);
        bool isDone = proof is not null && await ledger.ConcludeAsync(_row, round, proof, cancellation) && failure is null;
        await RunAsync(work => isDone ? work.Fences.EndAsync(_row, FenceState.Done) : work.Fences.ReleaseAsync(_row), cancellation);
    }

    /// <summary>Waits before a step and renews the claim meanwhile. Returns early once the incarnation has ended.</summary>
    private async Task PauseAsync(FenceRow row, FenceStep.Run run, CancellationToken cancellationToken)
    {
        for (TimeSpan left = run.Pause; left > TimeSpan.Zero; left -= FenceProcedure.RoundPause)
        {
            if (!await transactions.RunAsync(CommitWait.None, work => work.Fences.StepAsync(row, run.Action), cancellationToken))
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

    private Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellation) =>
        transactions.RunAsync(body, cancellation);
}
