using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service;

/// <summary>The statements on leases and the quorum state. <see cref="LeaseStore"/> documents their conditions.</summary>
internal interface ILeaseStore
{
    Task<StateRow> ReadStateAsync(bool forUpdate = false);
    Task<IReadOnlyList<LeaseRow>> ReadCurrentAsync();
    Task<LeaseRow?> FindAsync(NodeName node, Incarnation incarnation);
    Task<LeaseRow?> FindCurrentAsync(NodeName node);
    Task<Renewals> RenewAsync(IReadOnlyList<NodeHeartbeat> heartbeats);
    Task<bool> ChangeStateAsync(LeaseRow seen, LeaseRow next);
    Task TraceAsync(NodeName node, Incarnation incarnation, string? trace);
    Task<IReadOnlyDictionary<NodeName, string>> TracesAsync(IEnumerable<(NodeName Node, Incarnation Incarnation)> lives);
    Task AdmitAsync(LeaseRow row);
    Task<StateRow> BeatAsync(string replica, DateTimeOffset now, bool requestsRenewals);
    Task<bool> AdvanceAsync(long fromGeneration, MembershipTransition next);
    Task RestrainAsync(ArbiterState state);
    Task DistrustAsync();
    Task<bool> AcceptAsync(int fromEra, int toEra);
    Task NoteArbiterAsync(string what, ArbiterSight stored, ArbiterSight highest, string reason, DateTimeOffset at);
}
