using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Fencing;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The statements of <see cref="FenceStore"/> on the simulated database. It keeps no history of attempts.</summary>
internal sealed class FenceTable(World world, Session session, ImmutableArray<NodeName> nodes) : IFenceStore
{
    public IEnumerable<FenceRow> Unfinished(Transaction work) => nodes
        .SelectMany(node => LeaseTable.LeasesOf(work, node).Rows)
        .Select(lease => work.Seen<FenceRow>(KeyOf(lease.Node, lease.Incarnation)))
        .OfType<FenceRow>().Where(row => row.State != FenceState.Done);

    public Task<IReadOnlyList<FenceRow>> ReadOpenAsync() => session.ReadAsync<IReadOnlyList<FenceRow>>(work =>
        session.IsInTransaction && world.Breaks(Mutation.ServersFencedTogether) ? []
        : [.. Unfinished(work).Where(row => !row.SwitchedOff.IsEmpty || HasNotEnded(work, row))]);

    public Task<IEnumerable<FenceRow>> ReadRunningAsync() =>
        session.ReadAsync<IEnumerable<FenceRow>>(work => [.. Unfinished(work).Where(row => row.State == FenceState.Running)]);

    public async Task<FenceRow?> ClaimAsync(FencingClaim claim, string replica, TimeSpan timeout)
    {
        FenceRow row = FenceStore.Claimed(claim, replica, timeout);
        string key = KeyOf(row.Node, row.Incarnation);
        return await session.UpdateAsync<FenceRow>(key, (_, known) => VersionOf(known) == VersionOf(claim.Seen) ? row : null)
            || await session.ReadAsync(work => work.Seen<FenceRow>(key) is { } known && known.Replica == replica
                && VersionOf(known) == VersionOf(row))
            ? row
            : null;

        static (FenceState?, long?, long?) VersionOf(FenceRow? fence) => (fence?.State, fence?.Claim, fence?.Step);
    }

    public Task<bool> StepAsync(FenceRow row, FenceAction? action) => UpdateAsync(row, (work, known) =>
    {
        bool isPermitted = action switch
        {
            null => true,
            FenceAction.On => !LeaseTable.LeasesOf(work, row.Node).Rows.Any(lease => lease.State == LeaseState.Lost
                || (!lease.HasEnded && work.Seen<FenceRow>(KeyOf(lease.Node, lease.Incarnation)) is { State: not FenceState.Done })),
            _ => HasNotEnded(work, row)
                && (LeaseTable.StateOf(work).State is { IsQuorate: true, IsTrusted: true } || world.Breaks(Mutation.FencesWhileInquorate)),
        };
        return isPermitted ? known with { SwitchedOff = row.SwitchedOff, Patience = row.Patience } : null;
    });

    public Task<bool> HasEndedAsync(FenceRow row) =>
        session.ReadAsync(work => IsMine(work.Seen<FenceRow>(KeyOf(row.Node, row.Incarnation)), row) && !HasNotEnded(work, row));

    public Task<bool> NextRoundAsync(FenceRow row, int round) => UpdateAsync(row, (_, known) => known with { Round = round });

    public Task<bool> ReleaseAsync(FenceRow row) => UpdateAsync(row, (_, known) => known with { Patience = TimeSpan.Zero });

    public Task<bool> EndAsync(FenceRow row, FenceState state) =>
        UpdateAsync(row, (_, known) => known with { State = state, IsForced = false, IsDrill = false });

    public Task ForceAsync(NodeName node, Incarnation incarnation) =>
        session.UpdateAsync<FenceRow>(KeyOf(node, incarnation), (_, known) => known is null ? null : known with { IsForced = true });

    public Task MarkDrillAsync(NodeName node, Incarnation incarnation) =>
        session.UpdateAsync<FenceRow>(KeyOf(node, incarnation), (_, known) => known is null ? null : known with { IsDrill = true });

    public async Task<FenceEvidence> ChangeEvidenceAsync(NodeName node, Func<FenceEvidence, FenceEvidence> change)
    {
        FenceEvidence before = FenceEvidence.None;
        await session.UpdateAsync<FenceEvidence>(EvidenceKeyOf(node), (_, known) => change(before = known ?? before));
        return before;
    }

    public ImmutableDictionary<NodeName, FenceEvidence> EvidenceOf(Transaction work) =>
        world.Breaks(Mutation.SignOfLifeIgnored) ? [] : nodes
        .Where(node => work.Seen<FenceEvidence>(EvidenceKeyOf(node)) is not null)
        .ToImmutableDictionary(node => node, node => work.Seen<FenceEvidence>(EvidenceKeyOf(node)) ?? FenceEvidence.None);

    public static string EvidenceKeyOf(NodeName node) => "evidence/" + node.Value;

    public Task RequestAsync(NodeName node, Incarnation incarnation, string reason) =>
        session.UpdateAsync<FenceRow>(KeyOf(node, incarnation), (_, known) => known switch
        {
            null => FenceStore.Claimed(new(node, incarnation, null, 0, reason), "", TimeSpan.Zero)
                with { State = FenceState.Wanted, Claim = 0, Step = 0 },
            { State: FenceState.Failed } => known with { State = FenceState.Wanted, Step = known.Step + 1, Reason = reason },
            _ => null,
        });

    public Task<(FenceOutcome Outcome, string Detail)?> FindLastAsync(FenceAttempted attempt, int position) =>
        session.ReadAsync<(FenceOutcome, string)?>(static _ => null);

    public Task<bool> WasKeyRemovedAsync(FenceRow row, string method, string device, int position) =>
        throw new NotSupportedException("no simulated device removes keys");

    public Task RecordAsync(FenceAttempted attempt, int position) => session.ReadAsync(static _ => true);

    public static string KeyOf(NodeName node, Incarnation incarnation) => "fence/" + node.Value + "/" + incarnation.Value;

    private bool IsMine(FenceRow? known, FenceRow row) => known is { State: FenceState.Running } && known.Claim == row.Claim
        && (known.Replica == row.Replica || world.Breaks(Mutation.LostClaimReused));

    private static bool HasNotEnded(Transaction work, FenceRow row) =>
        LeaseTable.LeasesOf(work, row.Node).Find(row.Incarnation) is { HasEnded: false };

    private Task<bool> UpdateAsync(FenceRow row, Func<Transaction, FenceRow, FenceRow?> change) => session.UpdateAsync<FenceRow>(
        KeyOf(row.Node, row.Incarnation),
        (work, known) => known is not null && IsMine(known, row) ? change(work, known with { Step = known.Step + 1 }) : null);
}
