using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>Carries out the <see cref="PairRules"/> on one server, one action at a time.</summary>
/// <param name="first">The names, the timing and the stored state.</param>
/// <param name="machine">The server.</param>
/// <param name="etcd">Its member.</param>
/// <param name="agents">Run the peer's fence devices.</param>
/// <param name="time">The clock.</param>
internal sealed class PairLoop(PairSituation first, IPairMachine machine, IPairEtcd etcd, IFenceAgents agents, TimeProvider time)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    /// <summary>A server whose loop hangs for this long stops reporting, so that its peer can take over.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(60);

    /// <summary>An action can wait for the node to stop its services.</summary>
    private static readonly TimeSpan ActionMax = TimeSpan.FromMinutes(15);

    private readonly PairSensors _sensors = new(machine, etcd, time);
    private readonly PeerDevice _device = new(new(first.Names, first.State, machine, agents, time), machine, time);
    private volatile PairSituation _now = first;
    private volatile string? _fenceFailure;
    private volatile bool _isLeaving;
    private volatile bool _cannotReplace;
    private long _tickedAt = time.GetTimestamp();
    private long _termWithEra;
    private PairState? _saved;
    private bool? _isEtcdRunning;
    private string _loggedAction = "";
    private string _loggedFailure = "";

    public PairSituation Current => _now;

    /// <summary>Null while the loop hangs or its disk fails, so that the peer fences this server.</summary>
    public PairReport? Report => !_cannotReplace && time.GetElapsedTime(Volatile.Read(ref _tickedAt)) < StallMax ? _now.Report : null;

    public IEnumerable<PairProblem> Problems => PairProblem.Of(_now, _fenceFailure);

    /// <summary>After <see cref="Leave"/>, true once the peer no longer depends on this server, or cannot continue without it.</summary>
    public bool HasLeft => _now is { IsLeaving: true, State.OwesPower: false } now && (now.HasWitness || now.RecentPeer is not { } peer
        || peer.Term != now.State.Term || peer is not { Phase: PairPhase.Member, HasAllCommits: true });

    /// <summary>Resigns for a planned stop, if the peer can continue alone.</summary>
    public void Leave() => _isLeaving = true;

    /// <summary>Settles <see cref="PairState.OwesEra"/>.</summary>
    public void NoteEra(long term) => Volatile.Write(ref _termWithEra, term);

    public Task RunAsync(CancellationToken cancellation) => Task.WhenAll(
        _sensors.RunAsync(cancellation),
        Loops.RunAsync(() => DecideAsync(cancellation), time, cancellation, watchdog: ("a step of the pair", ActionMax)));

    /// <summary>Runs one round, and returns the pause before the next.</summary>
    private async Task<TimeSpan> DecideAsync(CancellationToken cancellation)
    {
        TimeSpan pause = Tick;
        try
        {
            await (_sensors.HasAsked || _now.HasWitness ? TickAsync(cancellation) : Task.CompletedTask);
            _loggedFailure = "";
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            // Every failure is retried, because Patroni and the bus depend on this process.
            LogOnce(ref _loggedFailure, $"the last step failed, and will be repeated: {failure.Message}");
            pause = _now.Timing.TickInterval;
        }

        Volatile.Write(ref _tickedAt, time.GetTimestamp());
        return pause;
    }

    private async Task TickAsync(CancellationToken cancellation)
    {
        _now = _sensors.Update(_now) with
        {
            WasArmed = machine.WasArmed,
            IsUnsure = machine.IsUnsure,
            IsUncompared = machine.IsUncompared,
            IsBehind = machine.IsBehind,
            IsMaintenance = machine.IsMaintenance,
            HasSpace = machine.HasSpace,
            Timing = machine.Timing,
            FenceDelay = machine.Fencing.Delay,
            RivalDelay = machine.Fencing.RivalDelay,
            RideThrough = machine.Fencing.RideThrough,
            Confirmation = machine.TakeConfirmation(),
            IsLeaving = _isLeaving,
        };
        _now = _now with { IsFenceForced = _now.AwaitsPeer && (_now.IsFenceForced || _now.Confirmation == PeerConfirmation.Fence) };
        await ReviewDeviceAsync(cancellation);
        Observe();
        _now = machine.HasDatabase ? _now : _now with { State = _now.State with { HasAllCommits = false } };
        await ReviewFenceAsync(cancellation);
        machine.Route(PairRules.RouteOf(_now));
        (PairAction action, string reason) = PairRules.Decide(_now);
        if (action == PairAction.None)
        {
            await RestoreEtcdAsync(cancellation);
            return;
        }

        await ActAsync(action, reason, cancellation);
    }

    private void Observe()
    {
        if (_now is not { HasWitness: false, Etcd: { } reading })
        {
            return;
        }

        _cannotReplace = false;
        PairState observed = PairRules.Observe(_now.State, reading, _now.Names);
        _now = _now with { WasArmed = machine.WasArmed = observed.HasAllCommits };
        TrySave(observed with { OwesEra = observed.OwesEra && observed.Term != Volatile.Read(ref _termWithEra) });
    }

    private async Task ReviewDeviceAsync(CancellationToken cancellation)
    {
        PairState before = _now.State;
        _now = await _device.ReviewAsync(_now, cancellation);
        _now = _now with { State = FenceTurns.Agree(_now, machine.Fencing.NeededTurnSeconds) };
        if (_now.State != before)
        {
            TrySave(_now.State);
        }

        if (_now.IsUnsure && PairRules.HasEvidence(_now))
        {
            _now = _now with { IsUnsure = machine.IsUnsure = false };
            if (_now.IsPeerOff)
            {
                machine.Log($"continuing alone, because the fence device reports {_now.Names.Peer} as off");
            }
        }
    }

    private void TrySave(PairState state)
    {
        _now = _now with { State = state };
        try
        {
            Save(state);
        }
        catch (IOException)
        {
            // A server with a full disk must still resign. The next reading tries again.
        }
    }

    private void Save(PairState state)
    {
        if (state != _saved)
        {
            machine.Save(state);
            _cannotReplace = false;
        }

        _now = _now with { State = _saved = state };
    }

    private async Task ActAsync(PairAction action, string reason, CancellationToken cancellation)
    {
        LogOnce(ref _loggedAction, $"{Describe(action)}, because {reason}");
        try
        {
            await (action switch
            {
                PairAction.Fence => BeginFenceAsync(cancellation),
                PairAction.Found => FoundAsync(cancellation),
                PairAction.Resign => ResignAsync(cancellation),
                PairAction.Discard => DiscardAsync(cancellation),
                PairAction.Join => JoinAsync(cancellation),
                PairAction.Restart => StopEtcdAsync(cancellation),
                PairAction.AddLearner => etcd.AddLearnerAsync(cancellation),
                PairAction.PromoteLearner => etcd.PromoteLearnerAsync(cancellation),
                _ => etcd.ChangeAsync(KeyChange.SetStrict(_now.Etcd!, _now.Names, action == PairAction.SetStrict), cancellation),
            });
        }
        finally
        {
            _sensors.NoteChange();
            _now = _now with { Etcd = null, Unread = TimeSpan.Zero };
        }

        machine.Route(PairRules.RouteOf(_now));
    }

    /// <summary>Starts or stops the member as the phase requires, after a start of this process or a failed fence.</summary>
    private async Task RestoreEtcdAsync(CancellationToken cancellation)
    {
        bool isWanted = _now.State.Phase is PairPhase.Member or PairPhase.Joining;
        if (_now is { HasWitness: false, IsFencing: false, IsLeaving: false } && _isEtcdRunning != isWanted)
        {
            await (isWanted ? etcd.StartAsync(cancellation) : etcd.DeleteAsync(cancellation));
            _isEtcdRunning = isWanted;
        }
    }

    /// <summary>The member is stopped first, so that a peer which boots before the founding can neither arm nor commit.</summary>
    private async Task BeginFenceAsync(CancellationToken cancellation)
    {
        await StopEtcdAsync(cancellation);
        bool cutsPower = _now.IsFenceForced || !_now.IsMaintenance;
        await _device.BeginFenceAsync(cutsPower ? () => PeerPowerRules.MayCut(_now) : null, cancellation);
        _now = _now with { IsFencing = true };
        TrySave(_now.State with { OwesPower = _now.State.OwesPower || cutsPower });
    }

    private Task StopEtcdAsync(CancellationToken cancellation)
    {
        machine.Route(EtcdRoute.Closed);
        _isEtcdRunning = null;
        return etcd.StopAsync(cancellation);
    }

    private async Task ReviewFenceAsync(CancellationToken cancellation)
    {
        _fenceFailure = _now.AwaitsPeer ? _fenceFailure : null;
        if (!_now.IsFencing || (_device.IsBusy && _now.AwaitsPeer))
        {
            return;
        }

        if (await EndFenceAsync() is { } failure)
        {
            machine.Log($"{_now.Names.Peer} was not fenced: {failure}");
            (_fenceFailure, _now) = (failure, _now with { SinceFenceFailure = TimeSpan.Zero });
        }
        else if (_now.IsArmed)
        {
            _now = _now with { State = _now.State with { Takeover = new(_now.State.Term, _device.LastFence) } };
            // Also if the peer has booted since: without this server's member it could do nothing.
            await ActAsync(PairAction.Found, $"{_now.Names.Peer} is off", cancellation);
        }
    }

    /// <summary>Ends an agent that still runs. Returns null if the peer was verified to be off.</summary>
    private Task<string?> EndFenceAsync()
    {
        _now = _now with { IsFencing = false, IsFenceForced = false, IsPeerOff = false };
        return _device.EndAsync();
    }

    private async Task FoundAsync(CancellationToken cancellation)
    {
        PairState founding = PairRules.Founding(_now, time.GetUtcNow());
        if (_now.IsConfirmed && machine.PeerIncarnation is { } incarnation)
        {
            machine.Record(new(new NodeName(_now.Names.Peer), incarnation, "an operator, who confirmed that the machine is off", []));
        }

        await ReplaceMemberAsync(founding, cancellation);
        await etcd.FoundAsync(founding.Term, KeyChange.Found(founding, _now.Names.Self), cancellation);
        Save(founding with { Phase = PairPhase.Member });
        (_isEtcdRunning, _now) = (true, _now with { IsLeader = true, Silence = TimeSpan.Zero });
    }

    /// <summary>The resignation comes last, so that an interrupted attempt is repeated.</summary>
    private async Task DiscardAsync(CancellationToken cancellation)
    {
        if (_now.State.Takeover?.Fence is { } fence)
        {
            // The replica reads the file again when it restarts, and then stores the report in the peer's database.
            machine.Record(fence with { IsDiscarded = true });
        }

        await machine.DiscardAsync(cancellation);
        _now = _now with { HadContinued = !_now.IsUnsure };
        await ResignAsync(cancellation);
    }

    private Task ResignAsync(CancellationToken cancellation)
    {
        bool isOutdated = _now.Peer?.Term > _now.State.Term;
        _now = _now with { IsLeader = false };
        return ReplaceMemberAsync(
            _now.State with { Phase = PairPhase.Resigned, HasAllCommits = _now.State.HasAllCommits && !isOutdated }, cancellation);
    }

    /// <summary>The data is deleted first, which makes room for the state on a full disk.</summary>
    private async Task ReplaceMemberAsync(PairState next, CancellationToken cancellation)
    {
        await EndFenceAsync();
        machine.Route(EtcdRoute.Closed);
        _isEtcdRunning = null;
        try
        {
            await etcd.DeleteAsync(cancellation);
            _isEtcdRunning = false;
            Save(next);
            _now = _now with { IsUnsure = machine.IsUnsure = false };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _cannotReplace = true;
            throw;
        }
    }

    private async Task JoinAsync(CancellationToken cancellation)
    {
        await RestoreEtcdAsync(cancellation);
        Save(_now.State with
        {
            Phase = PairPhase.Joining, Term = _now.Peer!.Term, HasAllCommits = false, OwesEra = false, Takeover = null,
        });
        _now = _now with { WithoutQuorum = TimeSpan.Zero, HadContinued = false };
        await RestoreEtcdAsync(cancellation);
    }

    private string Describe(PairAction action) => action switch
    {
        PairAction.Fence => $"fencing {_now.Names.Peer}",
        PairAction.Found => "continuing alone",
        PairAction.Resign => "resigning from etcd",
        PairAction.Discard => $"{(_now.IsUnsure ? "" : "stopping all services and ")}setting the database aside",
        PairAction.Join => "joining etcd",
        PairAction.Restart => "restarting etcd",
        PairAction.SetStrict => "requiring the standby for each commit",
        PairAction.ClearStrict => "allowing commits without the standby",
        PairAction.AddLearner => $"adding {_now.Names.Peer} to etcd",
        _ => $"giving {_now.Names.Peer} a vote",
    };

    private void LogOnce(ref string last, string text)
    {
        if (text != last)
        {
            machine.Log(last = text);
        }
    }
}
