using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Reads what an agent's end means. In doubt a resource is unknown, never "not running": a second owner may follow that word.</summary>
public static class AgentMeaning
{
    private const string Success = "success";
    private const string NotRunning = "not_running";
    private const int LsbDeadWithPidFile = 1;
    private const int LsbDeadWithLockFile = 2;
    private const int LsbNotRunning = 3;
    private const int LsbStatusUnknown = 4;

    /// <summary>What a monitor (OCF) or status (others) run says about its resource.</summary>
    /// <remarks>
    /// Source: OCF, 0, 8, 190 and 191 running, 7 not running; 5 (the software is not installed) says that the agent cannot look, which is no
    /// proof where the resource was started and not stopped since: its software, or the agent itself, may lie on a file system that is not mounted now. LSB status, 0 running, 1 to 3
    /// not; rgmanager.md 2.6, an rgmanager agent knows only 0 and non-0.
    /// </remarks>
    /// <param name="agentClass">How its exit code reads.</param>
    /// <param name="monitor">What it gave.</param>
    /// <param name="hasStopped">True where the resource's own stop returned 0 just before.</param>
    public static ResourceRunState Judge(AgentClass agentClass, AgentResult monitor, bool hasStopped = false) => monitor switch
    {
        { SystemState: SystemState.Present or SystemState.Unknown } => ResourceRunState.Unknown,
        { SystemState: SystemState.Absent } => ResourceRunState.NotRunning,

        // rgmanager took any failing status for "not running", so scripts use any code. Only 4 states that the script cannot tell.
        { End: AgentEnd.Exited, ExitCode: > LsbStatusUnknown } when agentClass == AgentClass.Lsb && (hasStopped || monitor.NeverStarted) =>
            ResourceRunState.NotRunning,
        { End: AgentEnd.Exited, ExitCode: (int)OcfExitCode.NotInstalled } when agentClass == AgentClass.Ocf =>
            hasStopped || monitor.NeverStarted ? ResourceRunState.NotRunning : ResourceRunState.Unknown,
        { End: AgentEnd.Missing } when hasStopped || monitor.NeverStarted => ResourceRunState.NotRunning,
        { End: AgentEnd.NotStarted, NeverStarted: true } => ResourceRunState.NotRunning,
        { ExitCode: (int)OcfExitCode.BadArguments or (int)OcfExitCode.NotConfigured, NeverStarted: true } when agentClass == AgentClass.Ocf
            => ResourceRunState.NotRunning,
        { End: not AgentEnd.Exited } or { ExitCode: null } => ResourceRunState.Unknown,
        { ExitCode: 0 } when agentClass == AgentClass.Systemd && monitor.Output.Length > 0 => JudgeProperties(monitor.Output.Split('\n')),
        { ExitCode: { } code } => JudgeExitCode(agentClass, code),
    };

    /// <summary>True if the agent did not run, or rejected its installation, configuration or arguments before it acted.</summary>
    /// <remarks>Source: OCF and LSB give 2, 5 and 6 the same meaning for a start.</remarks>
    public static bool IsRefusal(AgentResult result) => result is { End: AgentEnd.Missing or AgentEnd.NotStarted }
        or { ExitCode: (int)OcfExitCode.BadArguments or (int)OcfExitCode.NotInstalled or (int)OcfExitCode.NotConfigured };

    /// <summary>True when a start action did what it should.</summary>
    public static bool IsStarted(AgentResult start) => start.IsSuccess;

    /// <summary>As above; an OCF agent whose start ends with its monitor may also report "degraded".</summary>
    public static bool IsStarted(AgentClass agentClass, AgentResult start) => IsStarted(start) || IsDegraded(agentClass, start);

    /// <summary>
    /// True if an OCF agent or the guard's check of a unit reports that the resource works but is more likely to fail (OCF 1.1).
    /// </summary>
    public static bool IsDegraded(AgentClass agentClass, AgentResult result) =>
        agentClass is AgentClass.Ocf or AgentClass.Systemd
            && result.ExitCode is (int)OcfExitCode.Degraded or (int)OcfExitCode.DegradedPromoted;

    /// <summary>
    /// True when a stop action has nothing to complain about. It is not the proof: that is each resource's monitor (rule S9).
    /// </summary>
    /// <remarks>Source: rgmanager.md 2.5, "not installed" on stop counts as stopped.</remarks>
    public static bool IsStopped(AgentResult stop) =>
        stop.IsSuccess || stop is { End: AgentEnd.Missing } or { End: AgentEnd.Exited, ExitCode: (int)OcfExitCode.NotInstalled };

    /// <summary>
    /// How a run ended, in one word for metrics and traces: <c>success</c>, <c>not_running</c> (a monitor's answer), <c>failure</c>, <c>signalled</c>,
    /// <c>timed_out</c>, <c>cancelled</c>, <c>missing</c>, <c>not_started</c>.
    /// </summary>
    public static string Outcome(AgentInvocation invocation, AgentResult result) => result switch
    {
        { End: AgentEnd.Exited } when IsLook(invocation.Action) => Judge(invocation.Class, result) switch
        {
            ResourceRunState.Running => Success,
            ResourceRunState.NotRunning => NotRunning,
            _ => "failure",
        },
        { End: AgentEnd.Exited } => result.IsSuccess ? Success : "failure",
        { End: AgentEnd.Signalled } => "signalled",
        { End: AgentEnd.TimedOut } => "timed_out",
        { End: AgentEnd.Cancelled } => "cancelled",
        { End: AgentEnd.Missing } => "missing",
        _ => "not_started",
    };

    /// <summary>True for an <see cref="Outcome"/> with which nothing need be wrong.</summary>
    public static bool IsExpected(string outcome) => outcome is Success or NotRunning;

    /// <summary>One line for a person: how it ended and what the agent said.</summary>
    public static string Describe(AgentInvocation invocation, AgentResult result)
    {
        bool isUnitCheck = invocation.Class == AgentClass.Systemd && IsLook(invocation.Action) && result.Reason.Length > 0;
        if ((RequestCheck.IsLabel(invocation.Resource) || isUnitCheck) && result.End == AgentEnd.Exited)
        {
            return result.IsSuccess ? $"{invocation.Resource} passed" : $"{invocation.Resource}: {result.Reason}";
        }

        string end = result.End switch
        {
            AgentEnd.Exited when invocation.Class == AgentClass.Systemd && !result.IsSuccess && result.Reason.Length > 0 => "failed",
            AgentEnd.TimedOut when invocation.Class == AgentClass.Systemd => $"timed out after {invocation.TimeoutMilliseconds} ms",
            AgentEnd.Exited => $"returned {result.ExitCode} ({NameOf(invocation.Class, invocation.Action, result.ExitCode)})",
            AgentEnd.Signalled => $"died by signal {result.Signal}",
            AgentEnd.TimedOut => $"timed out after {invocation.TimeoutMilliseconds} ms and was killed",
            AgentEnd.Cancelled => "was cancelled and killed",
            AgentEnd.Missing => "could not run: no such agent here",
            _ => "could not be started",
        };
        string action = (invocation.InClone, invocation.Action) switch
        {
            ({ IsRole: true }, "start") => "promote",
            ({ IsRole: true }, "stop") => "demote",
            _ => invocation.Action,
        };
        string line = $"{action} of {invocation.Resource} {end}";
        string separator = result.SystemState is SystemState.Present or SystemState.Unknown ? ", but" : ":";
        return result.Reason.Length > 0 ? $"{line}{separator} {result.Reason}" : line;
    }

    private static bool IsLook(string action) => action is "monitor" or "status";

    /// <summary>A guard of 0.5.0 returns the output of <c>systemctl show</c>. It can start this executor during an upgrade.</summary>
    private static ResourceRunState JudgeProperties(string[] lines) =>
        lines.Intersect(["ActiveState=active", "ActiveState=reloading", "ActiveState=refreshing"]).Any() ? ResourceRunState.Running
        : lines.Intersect(["ActiveState=inactive", "ActiveState=failed"]).Any()
            && !lines.Any(line => line.Split('=', 2) is ["ControlGroup" or "Job", not ("" or "0")]) ? ResourceRunState.NotRunning
        : ResourceRunState.Unknown;

    private static ResourceRunState JudgeExitCode(AgentClass agentClass, int code) => agentClass switch
    {
        AgentClass.Ocf or AgentClass.Systemd => code switch
        {
            (int)OcfExitCode.Success or (int)OcfExitCode.RunningPromoted => ResourceRunState.Running,
            (int)OcfExitCode.Degraded or (int)OcfExitCode.DegradedPromoted => ResourceRunState.Running,
            (int)OcfExitCode.NotRunning => ResourceRunState.NotRunning,
            _ => ResourceRunState.Unknown,
        },
        AgentClass.Lsb => code switch
        {
            0 => ResourceRunState.Running,
            LsbDeadWithPidFile or LsbDeadWithLockFile or LsbNotRunning or (int)OcfExitCode.NotRunning => ResourceRunState.NotRunning,
            _ => ResourceRunState.Unknown,
        },
        AgentClass.Rgmanager => code == 0 ? ResourceRunState.Running : ResourceRunState.NotRunning,
        _ => ResourceRunState.Unknown,
    };

    private static string NameOf(AgentClass agentClass, string action, int? code) => (agentClass, action, code) switch
    {
        (_, _, 0) => "ok",
        (AgentClass.Lsb, "status", LsbDeadWithPidFile or LsbDeadWithLockFile or LsbNotRunning) => "not running",
        (AgentClass.Lsb, "status", LsbStatusUnknown) => "status unknown",
        (AgentClass.Ocf, _, (int)OcfExitCode.Degraded or (int)OcfExitCode.DegradedPromoted) => "running, degraded",
        (_, _, (int)OcfExitCode.GenericError) => "generic error",
        (_, _, (int)OcfExitCode.BadArguments) => "invalid arguments",
        (_, _, (int)OcfExitCode.Unimplemented) => "action not implemented",
        (_, _, (int)OcfExitCode.InsufficientPermissions) => "insufficient permissions",
        (_, _, (int)OcfExitCode.NotInstalled) => "not installed",
        (_, _, (int)OcfExitCode.NotConfigured) => "not configured",
        (_, _, (int)OcfExitCode.NotRunning) => "not running",
        (_, _, (int)OcfExitCode.RunningPromoted) => "running, promoted",
        (_, _, (int)OcfExitCode.FailedPromoted) => "failed, promoted",
        _ => "unknown code",
    };
}
