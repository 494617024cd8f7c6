using System.Data.Common;
using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>The statements of fencing. None of them decides; each says under which condition it changes something (rule S6).</summary>
/// <param name="connection">Open.</param>
/// <param name="transaction">Null where each statement commits by itself.</param>
internal sealed class FenceStore(DbConnection connection, DbTransaction? transaction) : IFenceStore
{
    /// <summary>The attempts kept of each node: more than a day of a device that does not answer.</summary>
    public const int AttemptsMax = 10_000;

    /// <summary>An incarnation that may still run something; only such a one is fenced.</summary>
    private const string HasNotEnded =
        """
        EXISTS (SELECT 1 FROM quorum_lease WHERE quorum_lease.node = quorum_fence.node
            AND quorum_lease.incarnation = quorum_fence.incarnation AND quorum_lease.state IN ('live', 'lost'))
        """;

    /// <summary>No later life of the node is lost or being fenced: what comes on then could hide a device that never went off.</summary>
    private const string IsNotFencedAgain =
        """
        NOT EXISTS (SELECT 1 FROM quorum_lease WHERE quorum_lease.node = quorum_fence.node AND quorum_lease.state = 'lost')
        AND NOT EXISTS (SELECT 1 FROM quorum_fence AS other JOIN quorum_lease ON quorum_lease.node = other.node
            AND quorum_lease.incarnation = other.incarnation AND quorum_lease.state IN ('live', 'lost')
            WHERE other.node = quorum_fence.node AND other.state <> 'done')
        """;

    /// <summary>If a crash undoes a claim, another replica can get the same number.</summary>
    private const string IsMine =
        "node = @Node AND incarnation = @Incarnation AND state = 'running' AND claim = @Claim AND replica = @Replica";

    /// <summary>The fencings that are not done: of incarnations that have not ended, or with devices that wait to be switched on.</summary>
    public async Task<IReadOnlyList<FenceRow>> ReadOpenAsync() =>
        [.. (await connection.QueryAsync<FenceRecord>(
            $"SELECT {FenceRecord.Columns} FROM quorum_fence WHERE state <> 'done' AND (switched_off <> '' OR {HasNotEnded}) ORDER BY node, incarnation", transaction: transaction))
            .Select(record => record.ToRow())];

    /// <summary>The rows that a replica has claimed, including those whose incarnation has ended meanwhile.</summary>
    public async Task<IEnumerable<FenceRow>> ReadRunningAsync() =>
        (await connection.QueryAsync<FenceRecord>(
            $"SELECT {FenceRecord.Columns} FROM quorum_fence WHERE state = 'running'", transaction: transaction))
            .Select(record => record.ToRow());

    /// <summary>The row as a successful claim leaves it.</summary>
    public static FenceRow Claimed(FencingClaim claim, string replica, TimeSpan timeout) => new()
    {
        Node = claim.Node,
        Incarnation = claim.Incarnation,
        State = FenceState.Running,
        Claim = (claim.Seen?.Claim ?? 0) + 1,
        Step = (claim.Seen?.Step ?? 0) + 1,
        Round = claim.Round,
        Patience = timeout,
        Replica = replica,
        Reason = claim.Reason,
        SwitchedOff = claim.Seen?.SwitchedOff ?? [],
        IsDrill = claim.Seen is { IsDrill: true },
    };

    /// <summary>Takes a fencing for this replica, if it still is as it was seen.</summary>
    /// <returns>The row as it is now; null when somebody was faster.</returns>
    public async Task<FenceRow?> ClaimAsync(FencingClaim claim, string replica, TimeSpan timeout)
    {
        FenceRow row = Claimed(claim, replica, timeout);
        string statement = claim.Seen is null
            ? """
                INSERT INTO quorum_fence (node, incarnation, state, claim, step, round, patience_milliseconds, replica, reason)
                VALUES (@Node, @Incarnation, 'running', @Claim, @Step, @Round, @Patience, @Replica, @Reason)
                ON CONFLICT (node, incarnation) DO NOTHING
                """
            : """
                UPDATE quorum_fence SET state = 'running', claim = @Claim, step = @Step, round = @Round, patience_milliseconds = @Patience,
                    replica = @Replica, is_forced = 0
                WHERE node = @Node AND incarnation = @Incarnation AND state = @SeenState AND claim = @SeenClaim AND step = @SeenStep
                """;
        int changed = await connection.ExecuteAsync(statement, new
        {
            Node = row.Node.Value,
            Incarnation = row.Incarnation.Value,
            row.Claim,
            row.Step,
            row.Round,
            Patience = (long)timeout.TotalMilliseconds,
            row.Replica,
            row.Reason,
            SeenState = claim.Seen?.State.ToText(),
            SeenClaim = claim.Seen?.Claim,
            SeenStep = claim.Seen?.Step,
        }, transaction);
        return changed == 1 || await IsClaimedAsync(row) ? row : null;
    }

    /// <summary>True when an earlier try of this very claim was committed and could not say so.</summary>
    private async Task<bool> IsClaimedAsync(FenceRow row) => await connection.ExecuteScalarAsync<long>(
        $"SELECT COUNT(*) FROM quorum_fence WHERE {IsMine} AND step = @Step",
        new { Node = row.Node.Value, Incarnation = row.Incarnation.Value, row.Claim, row.Replica, row.Step }, transaction) == 1;

    /// <summary>
    /// Rule S6, right before an agent runs: the claim still is this replica's, and, where the node is to be cut off, the incarnation has
    /// not ended and the cluster is quorate; where it is to be switched on, no later life of it is being fenced.
    /// </summary>
    /// <param name="row">As claimed; its <see cref="FenceRow.SwitchedOff"/> and <see cref="FenceRow.Patience"/> are stored.</param>
    /// <param name="action">What the agent will be told; null where none runs and only the claim counts.</param>
    public async Task<bool> StepAsync(FenceRow row, FenceAction? action)
    {
        string condition = action switch
        {
            null => IsMine,
            FenceAction.On => $"{IsMine} AND {IsNotFencedAgain}",
            _ => $"{IsMine} AND {HasNotEnded} AND EXISTS (SELECT 1 FROM quorum_state WHERE is_quorate = 1 AND is_trusted = 1)",
        };
        return await connection.ExecuteAsync(
            $"UPDATE quorum_fence SET step = step + 1, switched_off = @SwitchedOff, patience_milliseconds = @Patience WHERE {condition}",
            new
            {
                Node = row.Node.Value,
                Incarnation = row.Incarnation.Value,
                row.Claim,
                row.Replica,
                SwitchedOff = FenceRecord.TextOf(row.SwitchedOff),
                Patience = (long)row.Patience.TotalMilliseconds,
            },
            transaction) == 1;
    }

    /// <summary>True when the claim is this replica's and the incarnation has ended meanwhile, by whatever.</summary>
    public async Task<bool> HasEndedAsync(FenceRow row) => await connection.ExecuteScalarAsync<long>(
        $"SELECT COUNT(*) FROM quorum_fence WHERE {IsMine} AND NOT {HasNotEnded}",
        new { Node = row.Node.Value, Incarnation = row.Incarnation.Value, row.Claim, row.Replica }, transaction) == 1;

    /// <summary>The next round of the same claim.</summary>
    public async Task<bool> NextRoundAsync(FenceRow row, int round) => await connection.ExecuteAsync(
        $"UPDATE quorum_fence SET round = @round, step = step + 1 WHERE {IsMine}",
        new { Node = row.Node.Value, Incarnation = row.Incarnation.Value, row.Claim, row.Replica, round }, transaction) == 1;

    /// <summary>Lets another replica take over at once. No agent of this claim may be running.</summary>
    public async Task<bool> ReleaseAsync(FenceRow row) => await connection.ExecuteAsync(
        $"UPDATE quorum_fence SET patience_milliseconds = 0, step = step + 1 WHERE {IsMine}",
        new { Node = row.Node.Value, Incarnation = row.Incarnation.Value, row.Claim, row.Replica }, transaction) == 1;

    /// <summary>Ends this replica's work on it.</summary>
    /// <param name="row">As claimed.</param>
    /// <param name="state"><see cref="FenceState.Done"/> or <see cref="FenceState.Failed"/>.</param>
    public async Task<bool> EndAsync(FenceRow row, FenceState state) => await connection.ExecuteAsync(
        $"UPDATE quorum_fence SET state = @State, is_forced = 0, is_drill = 0, step = step + 1 WHERE {IsMine}",
        new { Node = row.Node.Value, Incarnation = row.Incarnation.Value, row.Claim, row.Replica, State = state.ToText() },
        transaction) == 1;

    /// <summary>Somebody wants it fenced. One that is under way goes on as it is.</summary>
    public Task RequestAsync(NodeName node, Incarnation incarnation, string reason) => connection.ExecuteAsync(
        """
        INSERT INTO quorum_fence (node, incarnation, state, claim, step, round, patience_milliseconds, replica, reason)
        VALUES (@Node, @Incarnation, 'wanted', 0, 0, 0, 0, '', @reason)
        ON CONFLICT (node, incarnation) DO UPDATE SET state = 'wanted', step = quorum_fence.step + 1, reason = @reason
            WHERE quorum_fence.state = 'failed'
        """,
        new { Node = node.Value, Incarnation = incarnation.Value, reason }, transaction);

    /// <summary>Lets the next claim override the policy.</summary>
    public Task ForceAsync(NodeName node, Incarnation incarnation) => connection.ExecuteAsync(
        "UPDATE quorum_fence SET is_forced = 1 WHERE node = @Node AND incarnation = @Incarnation",
        new { Node = node.Value, Incarnation = incarnation.Value }, transaction);

    /// <summary>Lets this fence test a refuted device.</summary>
    public Task MarkDrillAsync(NodeName node, Incarnation incarnation) => connection.ExecuteAsync(
        "UPDATE quorum_fence SET is_drill = 1 WHERE node = @Node AND incarnation = @Incarnation",
        new { Node = node.Value, Incarnation = incarnation.Value }, transaction);

    /// <summary>Locks and replaces a node's evidence, in a transaction. Returns what was stored before.</summary>
    public async Task<FenceEvidence> ChangeEvidenceAsync(NodeName node, Func<FenceEvidence, FenceEvidence> change)
    {
        FenceEvidence before = FenceEvidence.Parse(await connection.ExecuteScalarAsync<string>(
            """
            INSERT INTO quorum_fence_evidence (node, devices) VALUES (@Node, '')
            ON CONFLICT (node) DO UPDATE SET devices = quorum_fence_evidence.devices RETURNING devices
            """,
            new { Node = node.Value }, transaction));
        await connection.ExecuteAsync(
            "UPDATE quorum_fence_evidence SET devices = @Devices WHERE node = @Node",
            new { Node = node.Value, Devices = change(before).ToJson() }, transaction);
        return before;
    }

    /// <summary>What the same device answered last when it was told the same for the same incarnation; null when it was not.</summary>
    public async Task<(FenceOutcome Outcome, string Detail)?> FindLastAsync(FenceAttempted attempt, int position) =>
        await connection.QueryFirstOrDefaultAsync<(string Outcome, string Detail)?>(
            """
            SELECT outcome, detail FROM quorum_fence_attempt WHERE node = @Node AND incarnation = @Incarnation AND method = @Method
                AND device = @Device AND position = @position AND action = @Action ORDER BY at DESC LIMIT 1
            """,
            new { Node = attempt.Node.Value, Incarnation = attempt.Incarnation.Value, attempt.Method, attempt.Device, position, attempt.Action },
            transaction) is { } last
            ? (Enum.Parse<FenceOutcome>(last.Outcome, ignoreCase: true), last.Detail)
            : null;

    /// <summary>True if an earlier round found the incarnation's key registered on this device and removed it successfully.</summary>
    public async Task<bool> WasKeyRemovedAsync(FenceRow row, string method, string device, int position) =>
        await connection.ExecuteScalarAsync<long>(
            """
            SELECT COUNT(DISTINCT action) FROM quorum_fence_attempt
            WHERE node = @Node AND incarnation = @Incarnation AND method = @method AND device = @device AND position = @position
                AND ((action = 'status' AND outcome = 'isOn') OR (action = 'off' AND outcome = 'done'))
            """,
            new { Node = row.Node.Value, Incarnation = row.Incarnation.Value, method, device, position }, transaction) == 2;

    /// <summary>Keeps what one run of an agent came to, and of each node only the last ones: a device that is broken is tried every minute for ever.</summary>
    /// <param name="attempt">What came of it.</param>
    /// <param name="position">Which of the method's devices, from 0.</param>
    public Task RecordAsync(FenceAttempted attempt, int position) => connection.ExecuteAsync(
        """
        DELETE FROM quorum_fence_attempt WHERE node = @Node AND at <
            (SELECT at FROM quorum_fence_attempt WHERE node = @Node ORDER BY at DESC LIMIT 1 OFFSET @Older);
        INSERT INTO quorum_fence_attempt (node, incarnation, round, method, device, agent, action, outcome, detail, at, duration_milliseconds, replica, position)
        VALUES (@Node, @Incarnation, @Round, @Method, @Device, @Agent, @Action, @Outcome, @Detail, @At, @DurationMilliseconds, @Replica, @position)
        """,
        new
        {
            Node = attempt.Node.Value,
            Incarnation = attempt.Incarnation.Value,
            attempt.Round,
            attempt.Method,
            attempt.Device,
            attempt.Agent,
            attempt.Action,
            attempt.Outcome,
            attempt.Detail,
            attempt.At,
            attempt.DurationMilliseconds,
            attempt.Replica,
            position,
            Older = AttemptsMax - 2,
        },
        transaction);
}
