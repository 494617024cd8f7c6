using System.Data.Common;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Hosting.Json;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service;

/// <summary>The statements of the quorum service. None of them decides; each says under which condition it changes something.</summary>
/// <param name="connection">Open.</param>
/// <param name="transaction">Null where each statement commits by itself.</param>
/// <param name="dialect">Of the database.</param>
internal sealed class LeaseStore(DbConnection connection, DbTransaction? transaction, SqlDialect dialect) : ILeaseStore
{
    public const string SelectCurrent = $"SELECT {LeaseRecord.Columns} FROM quorum_lease WHERE is_current = 1 ORDER BY node";

    public async Task<StateRow> ReadStateAsync(bool forUpdate = false) => (await connection.QuerySingleAsync<StateRecord>(
        $"SELECT {StateRecord.Columns} FROM quorum_state WHERE id = 1{(forUpdate ? dialect.ForUpdate : "")}", transaction: transaction))
        .ToRow();

    public async Task<IReadOnlyList<LeaseRow>> ReadCurrentAsync() =>
        Rows(await connection.QueryAsync<LeaseRecord>(SelectCurrent, transaction: transaction));

    public async Task<LeaseRow?> FindAsync(NodeName node, Incarnation incarnation) =>
        (await connection.QuerySingleOrDefaultAsync<LeaseRecord>(
            $"SELECT {LeaseRecord.Columns} FROM quorum_lease WHERE node = @Node AND incarnation = @Incarnation{dialect.ForUpdate}",
            new { Node = node.Value, Incarnation = incarnation.Value }, transaction))?.ToRow();

    public async Task<LeaseRow?> FindCurrentAsync(NodeName node) =>
        (await connection.QuerySingleOrDefaultAsync<LeaseRecord>(
            $"SELECT {LeaseRecord.Columns} FROM quorum_lease WHERE node = @Node AND is_current = 1{dialect.ForUpdate}",
            new { Node = node.Value }, transaction))?.ToRow();

    /// <summary>Rule S3: all heartbeats that arrived together, in one statement; it says what <see cref="Admission.Renewed"/> says.</summary>
    /// <param name="heartbeats">1 or more, each (node, incarnation) once.</param>
    /// <returns>The rows that were renewed, and what is needed to respond to a heartbeat that another replica stored.</returns>
    /// <remarks>
    /// The rows are locked by name first: an update alone takes them in the order of its plan, and two replicas that lock the same rows
    /// in different order wait for each other until the server ends one of them, a second in which nobody is renewed.
    /// The other rows may come from a commit that the standby did not confirm, so this commit always waits for it (rule S14).
    /// </remarks>
    public async Task<Renewals> RenewAsync(IReadOnlyList<NodeHeartbeat> heartbeats)
    {
        DynamicParameters values = new();
        StringBuilder rows = new();
        string nodes = string.Join(", ", Enumerable.Range(0, heartbeats.Count).Select(index => $"@n{index}"));
        for (int index = 0; index < heartbeats.Count; index++)
        {
            NodeHeartbeat heartbeat = heartbeats[index];
            string at = index.ToString(CultureInfo.InvariantCulture);
            rows.Append(index == 0 ? "" : ", ")
                .Append(CultureInfo.InvariantCulture, $"(@n{at}, @i{at}, @s{at}, @r{at}, @d{at}, @w{at}, @f{at}, @l{at}, ")
                .Append(CultureInfo.InvariantCulture, $"@x{at}, @z{at}, @y{at}, ")
                .Append(CultureInfo.InvariantCulture, $"@c{at}, @e{at}, @a{at}, @h{at}, @o{at}, @p{at}, @k{at}, @t{at}, @b{at})");
            values.Add($"n{at}", heartbeat.Node.Value);
            values.Add($"i{at}", heartbeat.Incarnation.Value);
            values.Add($"s{at}", heartbeat.Sequence);
            values.Add($"r{at}", heartbeat.FailsafeReplicas is { } ids ? ReplicaSet.Of(ids).ToString() : null, System.Data.DbType.String);
            values.Add($"d{at}", heartbeat.Promise.StopDeadlineMilliseconds);
            values.Add($"w{at}", heartbeat.Promise.WatchdogMilliseconds);
            values.Add($"f{at}", heartbeat.Promise.IsSelfFencing ? 1 : 0);
            values.Add($"l{at}", heartbeat.Promise.OnLeaseLoss?.ToText() ?? "");
            values.Add($"x{at}", heartbeat.Promise.TtlMilliseconds ?? 0);
            values.Add($"z{at}", heartbeat.Promise.LeaseLeftMilliseconds);
            values.Add($"y{at}", heartbeat.Promise.RideThroughMilliseconds ?? 0);
            values.Add($"c{at}", heartbeat.Promise.IsOnLeaseLossApplied ? 1 : 0);
            ArbiterSight witnessed = ArbiterSight.Of(heartbeat.HighestArbiter);
            values.Add($"e{at}", (long)witnessed.Era);
            values.Add($"a{at}", witnessed.Sequence);
            values.Add($"h{at}", heartbeat.HasHeldLease ? 1 : 0);
            values.Add($"o{at}", heartbeat.HandingOver ? 1 : 0);
            values.Add($"p{at}", LeaseRecord.TextOf(ReportedProblems.Of(heartbeat)));
            values.Add($"k{at}", heartbeat.CanSearch ? 1 : 0);
            values.Add($"t{at}", heartbeat.IsAdopting ? 1 : 0);
            values.Add($"b{at}", heartbeat.Boot, System.Data.DbType.String);
        }

        const string IsPermitted = "q.is_quorate = 1 AND q.is_trusted = 1 AND (beat.arbiter_era, beat.arbiter_sequence) <= (q.era, q.sequence) "
            + "AND ((quorum_lease.granted_in = 0 AND beat.has_held = 0) OR quorum_lease.granted_in = q.formed_at)";
        SqlMapper.GridReader results = await connection.QueryMultipleAsync(
            $"""
            WITH beat (node, incarnation, sequence, failsafe,
                stop_deadline, watchdog, self_fencing, on_lease_loss, ttl, lease_left, ride_through, is_applied, arbiter_era, arbiter_sequence,
                has_held, handing_over, problems, can_search, is_adopting, boot) AS (VALUES {rows}),
            held AS (
                SELECT node, incarnation FROM quorum_lease WHERE (node, incarnation) IN (SELECT node, incarnation FROM beat)
                ORDER BY node, incarnation{dialect.ForUpdate})
            UPDATE quorum_lease SET
                sequence = beat.sequence,
                granted_sequence = CASE WHEN {IsPermitted} THEN beat.sequence ELSE quorum_lease.granted_sequence END,
                failsafe_replicas = COALESCE(CASE WHEN {IsPermitted} THEN beat.failsafe END, quorum_lease.failsafe_replicas),
                granted_in = CASE WHEN {IsPermitted} THEN q.formed_at
                    WHEN quorum_lease.granted_in = 0 AND beat.has_held = 1 THEN {LeaseRow.ForgottenFormation} ELSE quorum_lease.granted_in END,
                ttl_milliseconds = CASE WHEN beat.ttl > quorum_lease.ttl_milliseconds OR (beat.ttl > 0 AND {IsPermitted})
                    THEN beat.ttl
                    WHEN beat.lease_left > quorum_lease.ttl_milliseconds THEN beat.lease_left ELSE quorum_lease.ttl_milliseconds END,
                ride_through_milliseconds = beat.ride_through, ride_through_sequence = beat.sequence,
                stop_deadline_milliseconds = CASE WHEN beat.stop_deadline > quorum_lease.stop_deadline_milliseconds
                    THEN beat.stop_deadline ELSE quorum_lease.stop_deadline_milliseconds END,
                watchdog_milliseconds = CASE WHEN beat.watchdog > quorum_lease.watchdog_milliseconds
                    THEN beat.watchdog ELSE quorum_lease.watchdog_milliseconds END,
                is_self_fencing = CASE WHEN beat.self_fencing = 0 THEN 0 WHEN beat.on_lease_loss <> '' THEN 1 ELSE quorum_lease.is_self_fencing END,
                on_lease_loss = CASE WHEN beat.on_lease_loss = '' THEN 'stop' ELSE beat.on_lease_loss END,
                is_on_lease_loss_applied = beat.is_applied,
                is_handing_over = beat.handing_over,
                problems = beat.problems, can_search = beat.can_search, is_adopting = beat.is_adopting, boot = beat.boot
            FROM beat, held, quorum_state AS q
            WHERE held.node = beat.node AND held.incarnation = beat.incarnation
                AND quorum_lease.node = beat.node AND quorum_lease.incarnation = beat.incarnation
                AND quorum_lease.state = 'live' AND quorum_lease.sequence < beat.sequence
            RETURNING {LeaseRecord.Columns};
            SELECT {StateRecord.ColumnsWithoutMembership} FROM quorum_state WHERE id = 1;
            SELECT {LeaseRecord.Columns} FROM quorum_lease WHERE is_current = 1 AND node IN ({nodes});
            {(transaction is null ? SharedCommit.Release(dialect) : dialect.AwaitStandby)}
            """,
            values, transaction);
        Renewals renewals = await ReadRenewalsAsync(results);
        await (transaction is null ? SharedCommit.ConfirmAsync(connection, dialect) : Task.CompletedTask);
        return renewals;
    }

    /// <summary>Ends, or loses, an incarnation, if it still is as it was seen.</summary>
    /// <param name="seen">The row as it was when this was decided: its state and sequences must still hold.</param>
    /// <param name="next">The row as it becomes.</param>
    public async Task<bool> ChangeStateAsync(LeaseRow seen, LeaseRow next) =>
        await connection.ExecuteAsync(
            """
            UPDATE quorum_lease SET state = @Next, since = @Since, reason = @Reason,
                failsafe_replicas = CASE WHEN @Next = 'lost' THEN failsafe_replicas ELSE '' END
            WHERE node = @Node AND incarnation = @Incarnation AND state = @Seen AND granted_sequence = @GrantedSequence
                AND (sequence = @Sequence OR @Next <> 'lost')
            """,
            new
            {
                Node = seen.Node.Value,
                Incarnation = seen.Incarnation.Value,
                Seen = seen.State.ToText(),
                seen.Sequence,
                seen.GrantedSequence,
                Next = next.State.ToText(),
                next.Since,
                next.Reason,
            },
            transaction) == 1;

    /// <summary>Notes where the trace of an incarnation's end stands; one that has begun stays.</summary>
    /// <param name="trace">A W3C traceparent; null notes nothing.</param>
    public Task TraceAsync(NodeName node, Incarnation incarnation, string? trace) => trace is null ? Task.CompletedTask : connection.ExecuteAsync(
        "UPDATE quorum_lease SET trace = @trace WHERE node = @Node AND incarnation = @Incarnation AND trace IS NULL",
        new { trace, Node = node.Value, Incarnation = incarnation.Value }, transaction);

    /// <summary>Where the traces of these incarnations stand; those that have none are left out.</summary>
    public async Task<IReadOnlyDictionary<NodeName, string>> TracesAsync(IEnumerable<(NodeName Node, Incarnation Incarnation)> lives)
    {
        Dictionary<NodeName, string> traces = [];
        foreach ((NodeName node, Incarnation incarnation) in lives)
        {
            if (await connection.ExecuteScalarAsync<string?>(
                "SELECT trace FROM quorum_lease WHERE node = @Node AND incarnation = @Incarnation",
                new { Node = node.Value, Incarnation = incarnation.Value }, transaction) is { } trace)
            {
                traces[node] = trace;
            }
        }

        return traces;
    }

    /// <summary>Adds a newcomer as its node's current row. The indexes refuse a second living one.</summary>
    public async Task AdmitAsync(LeaseRow row)
    {
        await connection.ExecuteAsync(
            "UPDATE quorum_lease SET is_current = 0 WHERE node = @Node AND is_current = 1", new { Node = row.Node.Value }, transaction);
        await connection.ExecuteAsync(
            """
            INSERT INTO quorum_lease (node, incarnation, state, is_current, sequence, granted_sequence, granted_in, ttl_milliseconds,
                stop_deadline_milliseconds, watchdog_milliseconds, is_self_fencing, on_lease_loss, is_on_lease_loss_applied, since, reason,
                problems, can_search, is_adopting, boot)
            VALUES (@Node, @Incarnation, @State, 1, @Sequence, @GrantedSequence, @GrantedIn, @Ttl, @StopDeadline, @Watchdog, @IsSelfFencing,
                @OnLeaseLoss, @IsOnLeaseLossApplied, @Since, @Reason, @Problems, @CanSearch, @IsAdopting, @Boot)
            """,
            new
            {
                Node = row.Node.Value,
                Incarnation = row.Incarnation.Value,
                State = row.State.ToText(),
                row.Sequence,
                row.GrantedSequence,
                row.GrantedIn,
                Ttl = (long)row.Ttl.TotalMilliseconds,
                StopDeadline = (long)row.StopDeadline.TotalMilliseconds,
                Watchdog = (long)row.Watchdog.TotalMilliseconds,
                IsSelfFencing = row.IsSelfFencing ? 1 : 0,
                OnLeaseLoss = row.OnLeaseLoss.ToText(),
                IsOnLeaseLossApplied = row.IsOnLeaseLossApplied ? 1 : 0,
                row.Since,
                row.Reason,
                Problems = LeaseRecord.TextOf(row.Problems),
                CanSearch = row.CanSearch ? 1 : 0,
                IsAdopting = row.IsAdopting ? 1 : 0,
                row.Boot,
            },
            transaction);
    }

    /// <summary>A replica's own beat, and the arbiter's count with it.</summary>
    /// <returns>The arbiter with that count.</returns>
    public async Task<StateRow> BeatAsync(string replica, DateTimeOffset now, bool requestsRenewals) =>
        (await connection.QuerySingleAsync<StateRecord>(
        $"""
        INSERT INTO quorum_replica_beat (replica, tie_breaker_beat, lease_terms_beat, beat, beaten_at) VALUES (@replica, 1, 1, 1, @now)
        ON CONFLICT (replica) DO UPDATE SET tie_breaker_beat = quorum_replica_beat.beat + 1,
            lease_terms_beat = quorum_replica_beat.beat + 1, beat = quorum_replica_beat.beat + 1, beaten_at = excluded.beaten_at;
        UPDATE quorum_state SET sequence = sequence + 1, renewal_requests = renewal_requests + @requests WHERE id = 1
        RETURNING {StateRecord.Columns}
        """,
        new { replica, now, requests = requestsRenewals ? 1 : 0 }, transaction)).ToRow();

    /// <summary>The next generation, if the one it follows is still the newest.</summary>
    public async Task<bool> AdvanceAsync(long fromGeneration, MembershipTransition next) =>
        await connection.ExecuteAsync(
            """
            UPDATE quorum_state SET generation = @Generation, is_quorate = @IsQuorate, formed_at = @FormedAt, is_locked = @IsLocked, membership = @Membership
            WHERE id = 1 AND generation = @fromGeneration
            """,
            new
            {
                fromGeneration,
                next.Arbiter.Generation,
                IsQuorate = next.Arbiter.IsQuorate ? 1 : 0,
                next.Arbiter.FormedAt,
                IsLocked = next.Arbiter.IsLocked ? 1 : 0,
                Membership = JsonSerializer.Serialize(next.Membership, ContractJson.Default.MembershipChanged),
            },
            transaction) == 1;

    /// <summary>Stores the cluster lock and the drained nodes.</summary>
    public Task RestrainAsync(ArbiterState state) => connection.ExecuteAsync(
        "UPDATE quorum_state SET is_locked = @IsLocked, drained = @Drained, drain_requests = @DrainRequests WHERE id = 1",
        new
        {
            IsLocked = state.IsLocked ? 1 : 0,
            Drained = StateRecord.TextOf(state.Drained),
            DrainRequests = JsonSerializer.Serialize([.. state.DrainRequests], QuorumJson.Default.DrainRequestArray),
        },
        transaction);

    /// <summary>Rule S14: this database went back; nothing is granted until an operator accepts it. For the transaction of a beat, which has the row.</summary>
    public async Task DistrustAsync()
    {
        await connection.ExecuteAsync("UPDATE quorum_state SET is_trusted = 0 WHERE id = 1", transaction: transaction);
        // In the forgotten time each of them may have taken this promise back (S4, ADR 0009). Its next heartbeat says how it is.
        await connection.ExecuteAsync("UPDATE quorum_lease SET is_self_fencing = 0 WHERE state = 'live'", transaction: transaction);
    }

    /// <summary>An operator accepts a database that went back: a new era, in which every living incarnation must come anew.</summary>
    public async Task<bool> AcceptAsync(int fromEra, int toEra)
    {
        bool isAccepted = await connection.ExecuteAsync(
            "UPDATE quorum_state SET is_trusted = 1, is_quorate = 0, era = @toEra WHERE id = 1 AND is_trusted = 0 AND era = @fromEra",
            new { fromEra, toEra }, transaction) == 1;
        if (isAccepted)
        {
            // The forgotten time may have seen leases that the rows know nothing of.
            await connection.ExecuteAsync($"UPDATE quorum_lease SET granted_in = {LeaseRow.ForgottenFormation} WHERE state = 'live' AND granted_in = 0", transaction: transaction);
        }

        return isAccepted;
    }

    /// <summary>Keeps what happened to the arbiter's own count. Each row is an operator's alarm or an operator's word, so there are few.</summary>
    public Task NoteArbiterAsync(string what, ArbiterSight stored, ArbiterSight highest, string reason, DateTimeOffset at) => connection.ExecuteAsync(
        """
        INSERT INTO quorum_arbiter_event (at, what, era, sequence, highest_era, highest_sequence, reason)
        VALUES (@at, @what, @Era, @Sequence, @HighestEra, @HighestSequence, @reason)
        """,
        new { at, what, stored.Era, stored.Sequence, HighestEra = highest.Era, HighestSequence = highest.Sequence, reason }, transaction);

    private static async Task<Renewals> ReadRenewalsAsync(SqlMapper.GridReader reader)
    {
        await using SqlMapper.GridReader results = reader;
        Renewals renewals = new(
            Rows(await results.ReadAsync<LeaseRecord>()), (await results.ReadSingleAsync<StateRecord>()).ToState(),
            Rows(await results.ReadAsync<LeaseRecord>()));
        // The outcome of the commit follows the last result.
        await results.ReadAsync<string>();
        return renewals;
    }

    private static List<LeaseRow> Rows(IEnumerable<LeaseRecord> records) => [.. records.Select(record => record.ToRow())];
}
