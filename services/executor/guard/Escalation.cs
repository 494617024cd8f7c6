using Quorate.Executor.Guard.Journal;

namespace Quorate.Executor.Guard;

/// <summary>The self-fencing guarantee: a reboot if stops are not verified by the deadline. It outlives a guard (rule S7).</summary>
internal sealed class Escalation(bool isRebooting, IStopDeadlineFile file, IGuardSystem system, Log log)
{
    private volatile bool _isInherited = file.Left.Deadline != 0;

    /// <summary>True if this guard gives the guarantee, or if the previous one did and its services are not verified stopped.</summary>
    public bool IsRebooting => isRebooting || (_isInherited && file.Left.IsRebooting);

    public static void Reboot(string reason, IGuardSystem system, Log log)
    {
        log.Rebooting(reason);
        if (system.Reboot() is { } failure)
        {
            log.RebootFailed(failure);
        }
    }

    /// <summary>Records a stop deadline, or 0 for none. An inherited one stays until then. For one caller at a time.</summary>
    public void Keep(long deadline)
    {
        _isInherited &= deadline != 0;
        file.Write(_isInherited ? file.Left.Inherit(system.Clock.Now) : new(deadline, isRebooting, IsLastRound: false));
    }

    /// <summary>The deadline has passed.</summary>
    public void Escalate(string reason, bool isFirst)
    {
        if (IsRebooting)
        {
            Reboot(reason, system, log);
        }
        else if (isFirst)
        {
            log.NotEscalating(reason);
        }
    }
}
