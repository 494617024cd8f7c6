using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Native;

namespace Quorate.Executor.Guard;

/// <remarks>How a guard that was told to stop lets the services of its node move to others before it ends the incarnation.</remarks>
internal sealed partial class Guard
{
    /// <summary>
    /// How long services may take to move elsewhere before this guard stops what is left. With what that takes (<see cref="IncarnationEnding"/>) it is well
    /// below the unit's TimeoutStopSec.
    /// </summary>
    private const long HandOverMaxMilliseconds = 240_000;

    private LeaseTimer? _handOver;

    /// <summary>
    /// This guard shall end, but its services may move to other nodes first, one after the other. Told a second time, or where nothing runs or nobody would
    /// move it, it leaves at once.
    /// </summary>
    public void HandOver(string reason)
    {
        lock (_gate)
        {
            bool mayMove = _isServing && !_isLeaving && _handOver is null && _record is not null && HasLease() && _onLeaseLoss != OnLeaseLoss.Maintenance
                && _journal.Entries.Any(entry => !entry.IsStopProven);
            if (!mayMove)
            {
                Leave(reason);
                return;
            }

            _log.HandingOver(reason);
            _handOver = new LeaseTimer("handing over", () => Leave($"{reason}, and the handover timed out"));
            _handOver.Set(BootClock.NowMilliseconds() + HandOverMaxMilliseconds);
            // Where it is just being started anew, the next one hears of it with its hello.
            _session?.Send(new GuardReport.HandOver { Incarnation = _record!.Current });
        }
    }
}
