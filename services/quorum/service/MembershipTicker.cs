using System.Collections.Immutable;
using System.Data.Common;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Processes;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Maintenance;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Fencing;
using Quorate.Quorum.Service.Maintenance;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>
/// The pulse of a replica: beats, reads, and asks the core what the rows mean. What changes is written only if it still is as it was
/// read, together with the messages it causes, so that several replicas may come to the same conclusion and only one acts.
/// </summary>
internal sealed class MembershipTicker(
    IQuorumStore store, ActiveConfiguration configuration, ReplicaTiming timing, QuorateOptions options, FailsafeReporter failsafe,
    ReplicaView view, FencingWorker fencing, MaintenanceAnswers maintenance, ISilenceWitness witness, TimeProvider time,
    Generations generations, ILogger<MembershipTicker> logger)
    : BackgroundService
{
    private readonly TickReader _reader = new(store, configuration, timing, options, failsafe, view, witness, time, generations, logger);
    private readonly long _begun = failsafe.Begun;
    private readonly OffReportReview _offReports = new(store, view, logger);
    private Watch _watch = Watch.Nothing;
    private FenceDeferral _deferral = new(options.Replica, timing.Current);
    private ITimer? _plannedFencing;
    private TimeSpan _interval;
    private TimeSpan? _nextDueAt;
    private readonly OutageLog _outage = new(logger, "Failure detection", time);
    private bool _isFailing;

    /// <summary>Never sooner again than this, whatever is overdue.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(10);

    private TimeSpan Monotonic => time.GetElapsedTime(_begun);

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public Task RunAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop("failure detection", time, logger) { WatchdogAllowance = () => timing.Current.Ttl * LoopWatchdog.LeasesPerRound }
            .RunAsync(TickSafelyAsync, token => view.WaitForTickAsync(Pause(), time, token), stoppingToken);

    /// <summary>Until the next tick, or until a wait ends: a node is lost and fenced when its time is over, not up to a tick later.</summary>
    private TimeSpan Pause()
    {
        TimeSpan interval = _isFailing ? timing.Current.TickInterval : _interval;
        TimeSpan untilDue = !_isFailing && _nextDueAt is { } due ? due - Monotonic : interval;
        return untilDue >= interval ? interval : untilDue <= PauseMin ? PauseMin : untilDue;
    }

    private async Task TickSafelyAsync(CancellationToken cancellationToken)
    {
        try
        {
            TaskCompletionSource look = view.BeginLook();
            await TickAsync(cancellationToken);
            look.TrySetResult();
            _isFailing = false;
            _outage.Succeeded();
            view.BeatFailure = null;
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            // The gap this leaves in the own beat begins every observation anew (S2).
            // Logged even when the database reports its outage, because paused failure detection matters by itself.
            _outage.Failed(failure.GetType().Name).TickFailed(failure.Message);
            _isFailing = true;
            view.BeatFailure = failure.Message;
        }
    }

    private async Task TickAsync(CancellationToken cancellationToken)
    {
        (Reading reading, MembershipChanged? membership, IReadOnlyList<MaintenanceRequest> requests) =
            await _reader.ReadAsync(cancellationToken);
        _plannedFencing?.Dispose();
        view.Note(ArbiterSight.Of(reading.Arbiter));
        timing.Follow(configuration.Current, reading.Rows, failsafe.Leases);
        _watch = _watch.Next(reading, configuration.Current, timing.Current);
        generations.Unrenewable = reading.Unrenewable;
        failsafe.WarnOfOverdue(_watch, reading, configuration.Current);
        LoopWatchdog.RestartWithin(TimeFencing.StandstillMax(reading, configuration.Current));
        view.DistrustedFor = _watch.HeldFor(Fact.Distrusted(reading.Arbiter));
        view.Leases = new SeenLeases(_begun, reading.EndedAt, LeaseEnds.Find(_watch, reading));
        _interval = requests.Count > 0 ? timing.Current.TickInterval : TickRate.IntervalAfter(reading, timing.Current);
        _nextDueAt = new[]
        {
            Silence.NextAt(_watch, reading),
            TimeFencing.NextAt(_watch, reading, configuration.Current),
            FencingDue.NextAt(_watch, reading, configuration.Current, timing.Current),
            failsafe.NextReportAt(reading.EndedAt),
        }.Min();
        DateTimeOffset now = time.GetUtcNow();
        ImmutableArray<LeaseRow> fenced = TimeFencing.FindDue(_watch, reading, configuration.Current, now);
        ImmutableArray<LeaseRow> lost = [.. Silence.FindLost(_watch, reading, now).Where(row => !fenced.Any(due => due.Node == row.Node))];
        if (!fenced.IsEmpty || !lost.IsEmpty || Membership.Evaluate(SituationOf(reading.Arbiter, membership, reading.Rows)) is not null)
        {
            await ApplyAsync(reading, [.. fenced, .. lost], cancellationToken);
        }
        else
        {
            view.Show(reading.Arbiter, membership, reading.Rows);
        }

        _deferral = (_deferral with { Timing = timing.Current })
            .Next(FencingDue.Find(_watch, reading, configuration.Current, timing.Current), view.FailingFenceChecks, Monotonic);
        fencing.Offer(_deferral.Ready);
        await _offReports.RunAsync(Monotonic, cancellationToken);
        await maintenance.AnswerAsync(requests, cancellationToken);
    }

    private MembershipSituation SituationOf(ArbiterState arbiter, MembershipChanged? previous, ImmutableArray<LeaseRow> rows) =>
        generations.SituationOf(arbiter, previous, rows) with { EnoughVotesFor = _watch.HeldFor(Fact.EnoughVotes) };

    /// <summary>Stores losses and fencings that still hold, and the generation they lead to, in one transaction.</summary>
    private async Task ApplyAsync(Reading reading, ImmutableArray<LeaseRow> changes, CancellationToken cancellationToken)
    {
        List<LeaseRow> stored = [];
        MembershipTransition? next = null;
        StateRow state = StateRow.New;
        ImmutableArray<LeaseRow> rows = [];
        using GenerationSpans spans = new();
        await store.RunAsync(
            async work =>
            {
                ILeaseStore leases = work.Leases;
                state = await leases.ReadStateAsync(forUpdate: true);
                // Another replica may count by a newer one already; two that disagreed would undo each other's generations.
                await work.RefreshAsync(configuration);
                foreach (LeaseRow change in changes)
                {
                    if (await leases.ChangeStateAsync(reading.Rows.Single(row => row.Node == change.Node), change))
                    {
                        stored.Add(change);
                        if (change.State == LeaseState.Lost)
                        {
                            await spans.LostAsync(leases, change);
                        }
                    }
                }

                rows = [.. await leases.ReadCurrentAsync()];
                work.OnCommitted(() =>
                    stored.ForEach(row => logger.NodeEnded(row.Node.Value, row.Incarnation.Value, row.State.ToText(), row.Reason)));
                next = await generations.AdvanceAsync(work, SituationOf(state.State, state.Membership, rows));
                work.OnVisible(() => PlanFencing(reading with { Arbiter = next?.Arbiter ?? state.State, Rows = rows }, stored));
            },
            cancellationToken);
        // Only now: what was not committed must not be told to anybody.
        view.Show(next?.Arbiter ?? state.State, next?.Membership ?? state.Membership, rows);
        if (stored.Count > 0)
        {
            // What follows a loss is measured from when it is seen: now, not at the next tick.
            view.Kick();
        }
    }

    /// <summary>Begins to fence a lost node on time, even if the next tick is then still waiting for the disk.</summary>
    private void PlanFencing(Reading reading, List<LeaseRow> stored)
    {
        if (stored.Count == 0)
        {
            return;
        }

        TimeSpan now = Monotonic;
        (TimeSpan dueAt, ImmutableArray<FencingClaim> claims) =
            FencingDue.AfterLoss(_watch, reading with { EndedAt = now }, stored, configuration.Current, timing.Current);
        if (_deferral.Next(claims, view.FailingFenceChecks, dueAt).Ready is [_, ..] ready)
        {
            _plannedFencing = time.CreateTimer(_ => fencing.Offer(ready), null, dueAt - now, Timeout.InfiniteTimeSpan);
        }
    }
}
