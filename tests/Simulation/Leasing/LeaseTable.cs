using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Maintenance;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The statements of <see cref="LeaseStore"/> on the simulated database. The store contract tests compare the two.</summary>
internal sealed class LeaseTable(World world, Session session, ImmutableArray<NodeName> nodes) : ILeaseStore
{
    public const string StateKey = "state";

    /// <summary>The release before failsafe neither reads nor clears the column of replica IDs.</summary>
    public bool IsOldVersion { get; init; }

    /// <summary>For mutations: a query for an incarnation returns the node's current one.</summary>
    public bool FindsByName { get; init; }

    /// <summary>For mutations: the position that a restored database skips to, which hides the loss.</summary>
    public long SequenceMin { get; init; }

    /// <summary>For mutations: alters what <see cref="ReadCurrentAsync"/> returns.</summary>
    public Func<LeaseRow, LeaseRow> Distort { get; init; } = static row => row;

    public static StateRow StateOf(Transaction work) => work.Seen<StateRow>(StateKey) ?? StateRow.New;

    public static NodeLeases LeasesOf(Transaction work, NodeName node) => work.Seen<NodeLeases>(NodeLeases.KeyOf(node)) ?? NodeLeases.None;

    public IEnumerable<LeaseRow> CurrentOf(Transaction work) =>
        nodes.Select(node => Selected(LeasesOf(work, node).Current)).OfType<LeaseRow>();

    public async Task<StateRow> ReadStateAsync(bool forUpdate = false) =>
        forUpdate ? await session.LockAsync<StateRow>(StateKey) ?? StateRow.New : await session.ReadAsync(StateOf);

    public Task<IReadOnlyList<LeaseRow>> ReadCurrentAsync() =>
        session.ReadAsync<IReadOnlyList<LeaseRow>>(work => [.. CurrentOf(work).Select(Distort)]);

    public async Task<LeaseRow?> FindAsync(NodeName node, Incarnation incarnation)
    {
        NodeLeases? leases = await session.LockAsync<NodeLeases>(NodeLeases.KeyOf(node));
        return Selected(FindsByName ? leases?.Current : leases?.Find(incarnation));
    }

    public async Task<LeaseRow?> FindCurrentAsync(NodeName node)
    {
        NodeLeases? leases = await session.LockAsync<NodeLeases>(NodeLeases.KeyOf(node));
        return world.Breaks(Mutation.SecondIncarnationAdmitted) ? null : Selected(leases?.Current);
    }

    public async Task<Renewals> RenewAsync(IReadOnlyList<NodeHeartbeat> heartbeats)
    {
        if (session.Store.RenewalsHangUntil > world.Now)
        {
            await world.Delay(session.Store.RenewalsHangUntil - world.Now, session.Life);
        }

        Renewals renewals = await session.WriteAsync(async work =>
        {
            work.IsShared = true;
            // As in PostgreSQL, the statement reads the state before it waits for the locks.
            ArbiterState state = StateOf(work).State;
            List<LeaseRow> renewed = [];
            foreach (NodeHeartbeat heartbeat in heartbeats.OrderBy(heartbeat => heartbeat.Node))
            {
                await work.HoldAsync(NodeLeases.KeyOf(heartbeat.Node));
                NodeLeases leases = LeasesOf(work, heartbeat.Node);
                if (leases.Find(heartbeat.Incarnation) is { State: LeaseState.Live } row
                    && (row.Sequence < heartbeat.Sequence || world.Breaks(Mutation.RenewalWithoutSequence)))
                {
                    renewed.Add(Admission.Renewed(row, heartbeat, row.GrantedIn > 0 && world.Breaks(Mutation.PresenceIsPermission)
                        ? state with { IsQuorate = true, FormedAt = row.GrantedIn }
                        : state));
                    work.Write(NodeLeases.KeyOf(row.Node), leases.With(renewed[^1]));
                }
            }

            IEnumerable<LeaseRow> current = CurrentOf(work).IntersectBy(heartbeats.Select(heartbeat => heartbeat.Node), row => row.Node);
            return new Renewals(renewed, StateOf(work).State, [.. current]);
        });
        await session.Store.FlushAsync(session.Life);
        return renewals;
    }

    public Task<bool> ChangeStateAsync(LeaseRow seen, LeaseRow next) =>
        session.UpdateAsync<NodeLeases>(NodeLeases.KeyOf(seen.Node), (_, leases) =>
        {
            LeaseRow? row = world.Breaks(Mutation.FencedByName) && next.State == LeaseState.Fenced ? leases?.Current
                : leases?.Find(seen.Incarnation) is { } now && now.State == seen.State && now.GrantedSequence == seen.GrantedSequence
                    && (now.Sequence == seen.Sequence || next.State != LeaseState.Lost) ? now
                : null;
            return row is null ? null : leases?.With(Constrained(row.Become(next.State, next.Since, next.Reason) with
            {
                FailsafeReplicas = IsOldVersion || next.State == LeaseState.Lost ? row.FailsafeReplicas : default,
            }));
        });

    public Task TraceAsync(NodeName node, Incarnation incarnation, string? trace) => Task.CompletedTask;

    public Task<IReadOnlyDictionary<NodeName, string>> TracesAsync(IEnumerable<(NodeName Node, Incarnation Incarnation)> lives) =>
        Task.FromResult<IReadOnlyDictionary<NodeName, string>>(ImmutableDictionary<NodeName, string>.Empty);

    public Task AdmitAsync(LeaseRow row) =>
        session.UpdateAsync<NodeLeases>(NodeLeases.KeyOf(row.Node), (_, leases) => (leases ?? NodeLeases.None).With(row));

    public async Task<StateRow> BeatAsync(string replica, DateTimeOffset now, bool requestsRenewals)
    {
        requestsRenewals &= !IsOldVersion && !world.Breaks(Mutation.RenewalsNotRequested);
        await UpdateStateAsync(state => state with
        {
            Sequence = Math.Max(state.Sequence, SequenceMin) + 1, RenewalRequests = state.RenewalRequests + (requestsRenewals ? 1 : 0),
        });
        StateRow row = StateOf(session.Transaction);
        return world.Breaks(Mutation.FencesWhileInquorate) ? row with { State = row.State with { IsQuorate = true } } : row;
    }

    public Task<bool> AdvanceAsync(long fromGeneration, MembershipTransition next) => session.UpdateAsync<StateRow>(StateKey, (work, _) =>
    {
        (ArbiterState stored, ArbiterState to) = (StateOf(work).State, next.Arbiter);
        return stored.Generation != fromGeneration ? null : new StateRow(
            stored with { Generation = to.Generation, IsQuorate = to.IsQuorate, FormedAt = to.FormedAt, IsLocked = to.IsLocked },
            () => next.Membership);
    });

    public Task RestrainAsync(ArbiterState state) =>
        UpdateStateAsync(stored => stored with { IsLocked = state.IsLocked, Drained = state.Drained, DrainRequests = state.DrainRequests });

    /// <summary>The statement of <see cref="MaintenanceStore"/>.</summary>
    public Task SwitchMaintenanceAsync(bool isOn) => UpdateStateAsync(state => state.IsTrusted && state.IsMaintenance == isOn
        ? null
        : state with
        {
            IsMaintenance = isOn, MaintenanceChange = state.MaintenanceChange + (state.IsTrusted ? 1 : MaintenanceStore.ForgottenMax),
        });

    /// <summary>The statement with which a server that was started alone begins its era.</summary>
    public Task<bool> TryBeginEraAsync(int era) =>
        UpdateStateAsync(state => state.IsTrusted ? state with { Era = Math.Max(state.Era + 1, era) } : null);

    public async Task DistrustAsync()
    {
        await UpdateStateAsync(state => state with { IsTrusted = false });
        await UpdateLiveAsync(row => row with { IsSelfFencing = false });
    }

    public async Task<bool> AcceptAsync(int fromEra, int toEra) =>
        await UpdateStateAsync(state =>
            state.IsTrusted || state.Era != fromEra ? null : state with { IsTrusted = true, IsQuorate = false, Era = toEra })
        && await UpdateLiveAsync(row => row.GrantedIn == 0 ? row with { GrantedIn = LeaseRow.ForgottenFormation } : row);

    public Task NoteArbiterAsync(string what, ArbiterSight stored, ArbiterSight highest, string reason, DateTimeOffset at) =>
        session.ReadAsync(static _ => true);

    private LeaseRow? Selected(LeaseRow? row) =>
        IsOldVersion && row is { FailsafeReplicas.IsEmpty: false } ? row with { FailsafeReplicas = default } : row;

    private LeaseRow Constrained(LeaseRow row) =>
        row is { State: LeaseState.Fenced, FailsafeReplicas.IsEmpty: false } && !world.Breaks(Mutation.OldVersionFencesByTime)
        && row.Reason.StartsWith("its guard has ended", StringComparison.Ordinal)
            ? throw new StoreGoneException("the row violates the constraint time_fencing_needs_an_upgraded_replica")
            : row;

    private Task<bool> UpdateStateAsync(Func<ArbiterState, ArbiterState?> change) => session.UpdateAsync<StateRow>(
        StateKey, (work, _) => change(StateOf(work).State) is { } next ? StateOf(work) with { State = next } : null);

    private Task<bool> UpdateLiveAsync(Func<LeaseRow, LeaseRow> change) => session.WriteAsync(async work =>
    {
        foreach (string key in nodes.Select(NodeLeases.KeyOf))
        {
            await work.HoldAsync(key);
            if (work.Seen<NodeLeases>(key) is { } leases)
            {
                work.Write(key, new NodeLeases([.. leases.Rows.Select(row => row.State == LeaseState.Live ? change(row) : row)]));
            }
        }

        return true;
    });
}
