using System.Globalization;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Core.Status;

/// <summary>Follows systemd's count of a unit's restarts, because a unit in a restart loop can be active at every check.</summary>
/// <remarks>
/// The first count may include restarts from before the service started, so one rise is no loop. Instants are milliseconds of
/// CLOCK_BOOTTIME.
/// </remarks>
internal sealed record RestartCount
{
    private const long SettlingTime = 10_000;

    public static RestartCount None { get; } = new();

    /// <summary>True until a check finds that the unit has kept running since its last restart.</summary>
    public bool IsUnsettled => RoseAt is not null;

    /// <summary>True if the unit was restarted again before it had settled.</summary>
    public bool IsLoop { get; private init; }

    private long Count { get; init; }

    private long? RoseAt { get; init; }

    /// <summary>After a check, with the output of <c>systemctl show</c>.</summary>
    public RestartCount After(string properties, long now)
    {
        long count = new UnitProperties("", properties).Values("NRestarts") is [var text]
            && long.TryParse(text, CultureInfo.InvariantCulture, out long parsed) ? parsed : 0;
        return count > 0 && count != Count ? new() { Count = count, RoseAt = now, IsLoop = IsUnsettled }
            : count > 0 && now - RoseAt < SettlingTime ? this
            : new() { Count = count };
    }
}
