using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>The statements of fencing. <see cref="FenceStore"/> documents their conditions.</summary>
internal interface IFenceStore
{
    Task<IReadOnlyList<FenceRow>> ReadOpenAsync();
    Task<IEnumerable<FenceRow>> ReadRunningAsync();
    Task<FenceRow?> ClaimAsync(FencingClaim claim, string replica, TimeSpan timeout);
    Task<bool> StepAsync(FenceRow row, FenceAction? action);
    Task<bool> HasEndedAsync(FenceRow row);
    Task<bool> NextRoundAsync(FenceRow row, int round);
    Task<bool> ReleaseAsync(FenceRow row);
    Task<bool> EndAsync(FenceRow row, FenceState state);
    Task RequestAsync(NodeName node, Incarnation incarnation, string reason);
    Task ForceAsync(NodeName node, Incarnation incarnation);
    Task MarkDrillAsync(NodeName node, Incarnation incarnation);
    Task<FenceEvidence> ChangeEvidenceAsync(NodeName node, Func<FenceEvidence, FenceEvidence> change);
    Task<(FenceOutcome Outcome, string Detail)?> FindLastAsync(FenceAttempted attempt, int position);
    Task<bool> WasKeyRemovedAsync(FenceRow row, string method, string device, int position);
    Task RecordAsync(FenceAttempted attempt, int position);
}
