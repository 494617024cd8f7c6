using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Peers;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>
/// Takes the heartbeats of both paths. Each batch is one statement, with one row update for each node, on
/// connections that nothing else uses (rule S3). Only newcomers, goodbyes and refusals cost a transaction of their own.
/// </summary>
internal sealed class HeartbeatIntake : BackgroundService
{
    private const int AttemptsMax = 3;

    private readonly HeartbeatQueue _waiting;
    private readonly ReservedStore _store;
    private readonly ActiveConfiguration _configuration;
    private readonly ReplicaTiming _timing;
    private readonly ReplicaView _view;
    private readonly ISilenceWitness _witness;
    private readonly NodeHearing _hearing;
    private readonly TimeProvider _time;
    private readonly ILogger<HeartbeatIntake> _logger;
    private readonly RefusalsTold _refusals;
    private readonly OutageLog _outage;
    private bool _hadGap;

    public HeartbeatIntake(
        IQuorumStore store, ActiveConfiguration configuration, ReplicaTiming timing, ReplicaView view, Func<bool> isBusAlive,
        ISilenceWitness witness, TimeProvider time, ILogger<HeartbeatIntake> logger)
    {
        _waiting = new HeartbeatQueue(timing, view, time);
        _store = new ReservedStore(store, HeartbeatQueue.OverlapMax, timing);
        _configuration = configuration;
        _timing = timing;
        _view = view;
        _witness = witness;
        _hearing = new NodeHearing(timing, view, isBusAlive, time);
        _time = time;
        _refusals = new RefusalsTold(time);
        _logger = logger;
        _outage = new OutageLog(logger, "Storing node heartbeats", time);
    }

    /// <summary>How long a heartbeat waits for those that the other nodes sent at the same time, to share their commit.</summary>
    public TimeSpan GatherTime { get; set; }

    /// <summary>
    /// Takes note of a heartbeat without storing it. Returns the grant that it would earn, or null unless that would leave
    /// <paramref name="row"/> as it is (rule S21).
    /// </summary>
    public HeartbeatAnswer? Foresee(NodeHeartbeat heartbeat, LeaseRow row)
    {
        if (!IsUsual(heartbeat) || row.State != LeaseState.Live || row.Incarnation != heartbeat.Incarnation)
        {
            return null;
        }

        _witness.Hear(heartbeat);
        Witness(heartbeat);
        // The node may know a later beat of another replica. The next tick compares that position with the database.
        LeaseRow renewed = Admission.Renewed(
            row with { GrantedSequence = 0 }, _hearing.Mark(heartbeat) with { HighestArbiter = null }, _view.Arbiter);
        return _hearing.Judge(heartbeat) is null && renewed.GrantedSequence == heartbeat.Sequence && renewed.HasTermsOf(row)
            ? AnswerOf(heartbeat, renewed) : null;
    }

    /// <summary>Waits for what the heartbeat earned; null when it could not be stored or too many wait already.</summary>
    public async Task<HeartbeatAnswer?> AskAsync(NodeHeartbeat heartbeat, CancellationToken cancellationToken)
    {
        if (IsUsual(heartbeat))
        {
            _witness.Hear(heartbeat);
            _view.RequireBeat();
        }

        // Until then what this replica remembers was not compared with the database, which may be an old one (rule S14).
        await _view.WaitForFirstLookAsync(_timing.Longest.Ttl, _time, cancellationToken);
        PendingHeartbeat pending = new(!IsUsual(heartbeat) ? heartbeat : _hearing.Mark(heartbeat));
        if (!_waiting.TryAdd(pending))
        {
            _logger.TooManyHeartbeats(HeartbeatQueue.WaitingMax);
            return null;
        }

        try
        {
            // What waited for a whole lease over the bus would look deaf beside its successors.
            return await pending.AnsweredAsync().WaitAsync(_timing.Longest.Ttl / 2, _time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // If its commit has begun, the grant is still worth the rest of the ttl. On a slow disk, all grants are this late.
            pending.Abandon();
            return await pending.AnsweredAsync().WaitAsync(_timing.Longest.Ttl / 2, _time, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            pending.Abandon();
            throw;
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        try
        {
            await _waiting.RunAsync(batch => AnswerAsync(batch, stoppingToken), () => GatherTime, stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping: whoever waits gives up by its own bound.
        }
    }

    private async Task AnswerAsync(List<PendingHeartbeat> batch, CancellationToken cancellationToken)
    {
        long began = _time.GetTimestamp();
        // With slow commits, a node can also be waiting for an earlier batch that has not ended.
        if (Interlocked.Exchange(ref _hadGap, false) || _waiting.IsOverlapping)
        {
            _hearing.Forget();
        }

        try
        {
            List<bool> areAhead = batch.ConvertAll(pending => Witness(pending.Heartbeat));
            if (areAhead.Contains(true))
            {
                _view.Kick();
            }

            Dictionary<PendingHeartbeat, string?> deafness = batch.ToDictionary(pending => pending, pending => Judge(pending.Heartbeat));
            List<PendingHeartbeat> usual = [.. batch.Where(pending => deafness[pending] is null && IsUsual(pending.Heartbeat))];
            HashSet<PendingHeartbeat> open = [.. batch];
            if (usual.Count > 0)
            {
                await RenewAsync(usual, open, cancellationToken);
            }

            foreach (PendingHeartbeat pending in open)
            {
                pending.Answer(await DecideAsync(pending.Heartbeat, deafness[pending], cancellationToken));
            }

            _outage.Succeeded();
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            _view.RenewalsFailed();
            _outage.Failed(failure).HeartbeatsNotStored(batch.Count, failure.Message);
            batch.ForEach(pending => pending.Answer(null));
            Volatile.Write(ref _hadGap, true);
        }

        // Who was given no answer is not to blame for hearing none: every observation begins anew, as that of silence does (S2).
        if (_time.GetElapsedTime(began) > _timing.Current.HeartbeatInterval)
        {
            Volatile.Write(ref _hadGap, true);
        }
    }

    /// <summary>Notes the position that a node has seen. Returns true if the last tick saw an earlier one (rule S14).</summary>
    private bool Witness(NodeHeartbeat heartbeat)
    {
        if (Admission.FindFault(heartbeat) is not null || _configuration.Current.FindNode(heartbeat.Node) is null)
        {
            return false;
        }

        ArbiterSight witnessed = ArbiterSight.Of(heartbeat.HighestArbiter);
        _view.Note(witnessed);
        _view.Heartbeats[heartbeat.Node] = heartbeat;
        return _view.Arbiter.IsTrusted && witnessed.IsAheadOf(_view.Arbiter);
    }

    private bool IsUsual(NodeHeartbeat heartbeat) =>
        !heartbeat.Leaving && Admission.FindFault(heartbeat) is null && _configuration.Current.FindNode(heartbeat.Node) is not null;

    private string? Judge(NodeHeartbeat heartbeat) =>
        Admission.FindFault(heartbeat) is null && _configuration.Current.FindNode(heartbeat.Node) is not null
            ? _hearing.Judge(heartbeat) : null;

    private async Task RenewAsync(List<PendingHeartbeat> usual, HashSet<PendingHeartbeat> open, CancellationToken cancellationToken)
    {
        ILookup<(NodeName, Incarnation), PendingHeartbeat> lives =
            usual.ToLookup(pending => (pending.Heartbeat.Node, pending.Heartbeat.Incarnation));
        // A node that was cut off cannot tell that the database has lost commits, but this replica can (rule S14).
        ArbiterPoint highest = _view.Highest.ToPoint();
        // Of one life the newest counts.
        List<NodeHeartbeat> newest =
            [.. lives.Select(life => life.MaxBy(pending => pending.Heartbeat.Sequence)!.Heartbeat with { HighestArbiter = highest })];
        await using IQuorumConnection connection = await _store.Current.OpenAsync(cancellationToken);
        Renewals renewals = await connection.Leases.RenewAsync(newest);
        foreach (LeaseRow row in renewals.Renewed)
        {
            _view.Renewals[row.Node] = (Fact.Silent(row), _time.GetTimestamp());
            foreach (PendingHeartbeat pending in lives[(row.Node, row.Incarnation)].Where(pending => pending.Heartbeat.Sequence == row.Sequence))
            {
                open.Remove(pending);
                pending.Answer(AnswerOf(pending.Heartbeat, row));
            }

            if (row.IsHandingOver)
            {
                // Whoever stops it waits for its services to be gone: now, not at the next tick.
                _view.Kick();
            }
        }

        Repeat(renewals, [.. usual.Where(open.Contains)], open, highest);
    }

    /// <summary>Responds to the copies of heartbeats that were stored before, usually by another replica.</summary>
    private void Repeat(Renewals renewals, List<PendingHeartbeat> copies, HashSet<PendingHeartbeat> open, ArbiterPoint highest)
    {
        ArbiterState arbiter = renewals.Arbiter;
        Dictionary<NodeName, LeaseRow> rows = renewals.Current.ToDictionary(row => row.Node);
        foreach (PendingHeartbeat copy in copies)
        {
            if (rows.GetValueOrDefault(copy.Heartbeat.Node) is { } row && row.Incarnation == copy.Heartbeat.Incarnation
                && Admission.Decide(SituationOf(copy.Heartbeat with { HighestArbiter = highest }, row, row, arbiter, null))
                    is AdmissionDecision.Repeat repeat)
            {
                _view.Renewals[row.Node] = (Fact.Silent(row), _time.GetTimestamp());
                open.Remove(copy);
                copy.Answer(AnswerOf(copy.Heartbeat, repeat, row.Ttl, arbiter, row));
            }
        }
    }

    private async Task<HeartbeatAnswer?> DecideAsync(NodeHeartbeat heartbeat, string? deafness, CancellationToken cancellationToken)
    {
        if (Admission.FindFault(heartbeat) is not null || _configuration.Current.FindNode(heartbeat.Node) is null)
        {
            AdmissionDecision refused = Admission.Decide(SituationOf(heartbeat, null, null, _view.Arbiter, null));
            TellRefused(heartbeat, refused.Reason);
            return AnswerOf(heartbeat, refused, _timing.Configured.Ttl, _view.Arbiter, stored: null);
        }

        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await DecideOnceAsync(heartbeat with { HighestArbiter = _view.Highest.ToPoint() }, deafness, cancellationToken);
            }
            catch (DbException conflict) when (attempt < AttemptsMax)
            {
                _logger.AdmissionRetried(heartbeat.Node.Value, heartbeat.Incarnation.Value, conflict.Message);
            }
        }
    }

    private async Task<HeartbeatAnswer?> DecideOnceAsync(NodeHeartbeat heartbeat, string? deafness, CancellationToken cancellationToken)
    {
        await using IQuorumConnection work = await _store.Current.BeginAsync(cancellationToken);
        ILeaseStore store = work.Leases;
        ArbiterState arbiter = (await store.ReadStateAsync()).State;
        LeaseRow? current = await store.FindCurrentAsync(heartbeat.Node);
        LeaseRow? own = current?.Incarnation == heartbeat.Incarnation ? current : await store.FindAsync(heartbeat.Node, heartbeat.Incarnation);
        AdmissionDecision decision = Admission.Decide(SituationOf(heartbeat, own, current, arbiter, deafness));
        bool isStored = decision switch
        {
            AdmissionDecision.Admit admit => await AdmitAsync(store, admit, current),
            // A copy of a heartbeat that is stored already changes nothing.
            AdmissionDecision.Renew renew => renew.Row.Sequence == own?.Sequence
                || (await store.RenewAsync([heartbeat])).Renewed is [{ } row] && row.GrantedSequence == renew.Row.GrantedSequence,
            // The row was read under its lock, so it still is what was decided on.
            AdmissionDecision.Leave leave => own is not null && await store.ChangeStateAsync(own, leave.Row),
            _ => true,
        };
        if (!isStored)
        {
            // Somebody else changed the row between: no answer, and nothing is stored. The node asks again.
            return null;
        }

        await work.CommitAsync(cancellationToken);
        if (decision is AdmissionDecision.Admit or AdmissionDecision.Leave)
        {
            _logger.NodeChanged(heartbeat.Node.Value, heartbeat.Incarnation.Value, decision is AdmissionDecision.Admit ? "joined" : "left", decision.Reason);
            _view.Kick();
        }
        else if (decision.Verdict == HeartbeatVerdict.Refused)
        {
            TellRefused(heartbeat, decision.Reason);
        }

        LeaseRow? stored = StoredBy(decision, own);
        return AnswerOf(heartbeat, decision, stored?.Ttl ?? _timing.Configured.Ttl, arbiter, stored)
            with { IsIncarnationOver = own is { State: not LeaseState.Live }, IsFenced = own is { State: LeaseState.Fenced } };
    }

    private void TellRefused(NodeHeartbeat heartbeat, string reason)
    {
        lock (_refusals)
        {
            if (_refusals.MayTell(heartbeat, reason))
            {
                _logger.HeartbeatRefused(heartbeat.Node.Value, heartbeat.Incarnation.Value, reason);
            }
        }
    }

    private static async Task<bool> AdmitAsync(ILeaseStore store, AdmissionDecision.Admit admit, LeaseRow? current)
    {
        if (admit.Ended is { } ended && (current is null || !await store.ChangeStateAsync(current, ended)))
        {
            return false;
        }

        await store.AdmitAsync(admit.Row);
        return true;
    }

    private AdmissionSituation SituationOf(NodeHeartbeat heartbeat, LeaseRow? own, LeaseRow? current, ArbiterState arbiter, string? deafness) => new()
    {
        Heartbeat = heartbeat,
        Configured = string.IsNullOrEmpty(heartbeat.Node.Value) ? null : _configuration.Current.FindNode(heartbeat.Node),
        Own = own,
        Current = current,
        Arbiter = arbiter,
        Timing = _timing.Configured,
        Deafness = deafness,
        Now = _time.GetUtcNow(),
    };

    /// <summary>The answer to a renewal, from the row as the statement left it.</summary>
    private HeartbeatAnswer AnswerOf(NodeHeartbeat heartbeat, LeaseRow row)
    {
        ArbiterState arbiter = _view.Arbiter;
        return row.GrantedSequence == heartbeat.Sequence
            ? AnswerOf(heartbeat, new AdmissionDecision.Renew(row, HeartbeatVerdict.Granted, ""), row.Ttl, arbiter with { FormedAt = row.GrantedIn }, row)
            : AnswerOf(heartbeat, Admission.AnswerWithoutLease(row, heartbeat, arbiter), row.Ttl, arbiter, row);
    }

    /// <summary>The row as it is now that the decision was stored; null where there is none.</summary>
    private static LeaseRow? StoredBy(AdmissionDecision decision, LeaseRow? own) => decision switch
    {
        AdmissionDecision.Admit admit => admit.Row,
        AdmissionDecision.Renew renew => renew.Row,
        _ => own,
    };

    private HeartbeatAnswer AnswerOf(NodeHeartbeat heartbeat, AdmissionDecision decision, TimeSpan ttl, ArbiterState arbiter, LeaseRow? stored) => new()
    {
        Node = heartbeat.Node,
        Incarnation = heartbeat.Incarnation,
        Sequence = heartbeat.Sequence,
        Verdict = decision.Verdict,
        // Who waits for quorum needs it too: it must beat often enough not to be lost.
        TtlMilliseconds = decision.Verdict == HeartbeatVerdict.Refused ? 0 : (long)ttl.TotalMilliseconds,
        // The newest generation may already be the one in which the quorum of this lease dissolved, and the node could not tell.
        Generation = decision.Verdict == HeartbeatVerdict.Granted ? arbiter.FormedAt : arbiter.Generation,
        IsQuorate = decision.Verdict == HeartbeatVerdict.Granted || arbiter.IsQuorate,
        Reason = decision.Reason,
        // Of the last look, so that it was surely committed; a row read in this transaction may yet be rolled back.
        Arbiter = ArbiterSight.Of(_view.Arbiter).ToPoint(),
        ConfigurationDigest = _configuration.Current.Digest,
        HasUnfencing = _configuration.Current.Nodes.Any(known => known.HasUnfencing && known.Name == heartbeat.Node),
        IsBeingFenced = _view.Fencing.Nodes.Contains(heartbeat.Node),
        Blocking = (decision as AdmissionDecision.Refuse)?.Blocking,
        HasHeuristics = _configuration.Current.Quorum.TieBreaker is { Heuristics.IsEmpty: false },
        StoredOnLeaseLoss = stored?.OnLeaseLoss,
        StoredFailsafeReplicas = stored?.FailsafeReplicas.Ids.ToArray(),
        LeaseLossOrder = OrderFor(heartbeat, _configuration.Current, arbiter),
    };

    private LeaseLossOrder? OrderFor(NodeHeartbeat heartbeat, ClusterConfiguration active, ArbiterState arbiter) => LeaseLossPolicy
        .OrderFor(heartbeat, active, arbiter, _view.PowerFencing, _configuration.HasOlderReplica, _timing.TtlToOrder(active));
}
