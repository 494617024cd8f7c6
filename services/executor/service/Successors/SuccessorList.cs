using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Successors;
using Quorate.Executor.Service.Operations;
using Quorate.Executor.Service.Sessions;

namespace Quorate.Executor.Service.Successors;

/// <summary>Holds the <see cref="PreparedStarts"/> of a session. Each change takes the lock under which operations are admitted.</summary>
/// <param name="session">The boot time at which the session began, which no other executor of the incarnation has.</param>
/// <param name="work">Has that lock.</param>
/// <param name="store">An operation at or above the reserved epoch means that the start was taken, also by an earlier executor.</param>
internal sealed class SuccessorList(long session, SessionWork work, OperationStore store)
{
    private volatile PreparedStarts _starts = PreparedStarts.None;

    public long Session => session;

    public IEnumerable<PreparedStart> All => _starts.All.Values.Where(start => !IsTaken(start.Service, start.Epoch));

    public PreparedStartReport Report() =>
        new() { Session = session, Prepared = [.. All.Select(IdOf)], Withdrawn = [], Taken = [] };

    public PreparedStartReport Prepare(IReadOnlyList<PreparedStart> starts)
    {
        lock (work.Gate)
        {
            _starts = starts.Aggregate(_starts, (all, start) => all.With(start));
            return Report() with { Taken = [.. starts.Where(start => IsTaken(start.Service, start.Epoch)).Select(IdOf)] };
        }
    }

    public PreparedStartReport Withdraw(IReadOnlyList<ReservedEpoch> starts)
    {
        lock (work.Gate)
        {
            _starts = starts.Aggregate(_starts, (all, start) => all.Without(start.Service, start.Epoch));
            ILookup<bool, ReservedEpoch> byTaken = starts.ToLookup(start => IsTaken(start.Service, start.Epoch));
            return Report() with { Taken = [.. byTaken[true]], Withdrawn = [.. byTaken[false]] };
        }
    }

    /// <summary>Passes each start of an owner to <paramref name="take"/>, by priority. No withdrawal is confirmed meanwhile.</summary>
    public void TakeAll(Incarnation owner, Action<PreparedStart> take)
    {
        lock (work.Gate)
        {
            All.Where(start => start.OwnerIncarnation == owner).OrderBy(start => start.Priority).ToList().ForEach(take);
        }
    }

    private static ReservedEpoch IdOf(PreparedStart start) => new() { Service = start.Service, Epoch = start.Epoch };

    private bool IsTaken(ServiceName service, long epoch) => store.Find(service)?.Order.Epoch >= epoch;
}
