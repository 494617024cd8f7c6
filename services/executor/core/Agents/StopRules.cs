using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Decides how a stop is verified and how long verification waits (rule S9).</summary>
public static class StopRules
{
    /// <summary>Bounds verification under <c>__enforce_timeouts="0"</c>, where the stop itself may take a day.</summary>
    private const long UnenforcedWindowMilliseconds = 300_000;

    /// <summary>How long verification may poll, counted from the beginning of the stop action.</summary>
    public static long WindowMilliseconds(AgentInvocation stop) =>
        stop.TimeoutMilliseconds == AgentTimeouts.CeilingMilliseconds ? UnenforcedWindowMilliseconds : stop.TimeoutMilliseconds;

    /// <summary>True if a later check may still confirm the stop: the check timed out, or the stop did not report a failure.</summary>
    /// <remarks>An init script that is named like its daemon and calls <c>killall</c> dies by its own signal.</remarks>
    public static bool MayStillSucceed(AgentResult stop, AgentResult monitor) =>
        stop.IsSuccess || stop.End is AgentEnd.Signalled or AgentEnd.TimedOut || monitor.End == AgentEnd.TimedOut;

    /// <summary>True if a stop that returned 0 needs no status check. <c>/bin/true</c> is a common placeholder script.</summary>
    public static bool IsTrusted(AgentInvocation monitor) => monitor.TrustsStop || monitor.File is "/bin/true" or "/usr/bin/true";

    /// <summary>True if both runs concern the same resource. One shared definition can inherit different values in a tree.</summary>
    public static bool AreSameResource(AgentInvocation left, AgentInvocation right) =>
        left.Resource == right.Resource && ParametersOf(left).SequenceEqual(ParametersOf(right));

    /// <summary>True if the result comes from a user's script or agent alone, which may be unable to report a stop.</summary>
    public static bool MayBeHook(AgentInvocation monitor, AgentResult result) =>
        result is { End: AgentEnd.Exited, SystemState: SystemState.NotChecked }
        && (monitor.Class is AgentClass.Lsb or AgentClass.Rgmanager
            || (monitor.Provider != "heartbeat" && monitor.Resource.StartsWith("ocf:", StringComparison.Ordinal)));

    /// <summary>Advice to append when a user's script or agent contradicts its own successful stop; otherwise empty.</summary>
    public static string Advice(AgentInvocation monitor, AgentResult result) =>
        MayBeHook(monitor, result) && monitor.InClone is not { IsPromotable: true }
            ? $". If {monitor.Resource} cannot report that it is stopped (a hook script), set __trust_stop=\"1\" on it"
            : "";

    private static IEnumerable<KeyValuePair<string, string>> ParametersOf(AgentInvocation run) =>
        run.Environment.Where(variable => !variable.Key.Contains("_meta_", StringComparison.Ordinal));
}
