using System.Globalization;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Units;

/// <summary>How long Quorate waits for a unit. Unless the configuration sets a timeout, the unit's own timeouts apply.</summary>
internal static class UnitTimeouts
{
    /// <summary>In the environment of a check: the start timeout in milliseconds, or 0 if the configuration sets none.</summary>
    public const string StartVariable = "OCF_RESKEY_RGMANAGER_meta_start_timeout";

    /// <summary>The limit while no timeout of systemd runs: for a queued job, a pending restart, or the package manager.</summary>
    public static readonly TimeSpan Idle = TimeSpan.FromSeconds(100);

    /// <summary>The limit for the stop of a unit that sets none.</summary>
    public static readonly TimeSpan UnlimitedStop = TimeSpan.FromMinutes(15);

    /// <summary>False if the action has the timeout of the resource type.</summary>
    public static bool IsConfigured(ResourceNode node, string action) =>
        node.Actions.Any(row => row.Name == action && row.Timeout > TimeSpan.Zero);

    public static TimeSpan? ConfiguredStart(AgentInvocation check) =>
        long.TryParse(check.Environment.GetValueOrDefault(StartVariable), CultureInfo.InvariantCulture, out long milliseconds)
            && milliseconds > 0 ? TimeSpan.FromMilliseconds(milliseconds) : null;

    /// <summary>How long the units may stay in their present states.</summary>
    public static TimeSpan Allowance(IEnumerable<UnitState> units) => units.Select(Allowance).Append(Idle).Max();

    private static TimeSpan Allowance(UnitState unit) => unit switch
    {
        { ActiveState: "deactivating", StopTimeout: null } => UnlimitedStop,
        { ActiveState: "activating" or "deactivating", AwaitsRestart: false } =>
            TimeSpan.FromMilliseconds(AgentTimeouts.CeilingMilliseconds),
        _ => Idle,
    };
}
