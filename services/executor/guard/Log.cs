using Quorate.Contracts;

namespace Quorate.Executor.Guard;

/// <summary>The guard's messages: events 1400 to 1499, and #69 of the catalogue.</summary>
/// <param name="add">Takes the level, number and text of a message, and must not wait.</param>
internal sealed class Log(Action<string, int, string> add)
{
    public void GuardStarted(string containment, string stateDirectory) =>
        Add("info", 1400, $"guard started, state {stateDirectory}, containment {containment}");

    public void IncarnationBegun(Incarnation incarnation) => Add("info", 1401, $"incarnation {incarnation} begins");

    public void ExecutorStarted(int process) => Add("info", 1402, $"executor started, process {process}");

    public void ExecutorSilent(TimeSpan waited) =>
        Add("warn", 1428, $"the executor did not accept the new incarnation within {waited.TotalSeconds:F0} s; killing it");

    public void ExecutorGone(string how, TimeSpan backOff) =>
        Add("warn", 1403, $"executor exited ({how}); restarting it in {backOff.TotalMilliseconds:F0} ms");

    public void LeaseExpired(Incarnation incarnation, long lateMilliseconds) =>
        Add("crit", 1404, $"lease of incarnation {incarnation} expired {lateMilliseconds} ms ago without a renewal: stopping all services");

    public void IncarnationEnding(Incarnation incarnation, string reason) => Add("warn", 1405, $"incarnation {incarnation} ends: {reason}");

    public void RemovingLeftover(ServiceName service, string resource, string found) =>
        Add("warn", 1460, $"{service}: the stop action of {resource} has ended, but {found}; the guard is completing the stop");

    public void ForcingStop(ServiceName service, string resource, string found) =>
        Add("warn", 1461, $"{service}: force-stopping {resource} to meet the stop deadline: {found}");

    public void KillingForLostAgent(ServiceName service, string resource, string fileSystem) =>
        Add("warn", 1462, $"{service}: the agent of {resource} cannot be read; killing the service's processes to unmount {fileSystem}");

    public void AgentFailed(string service, string what) => Add("warn", 1406, $"{service}: {what}");

    public void StopUnproven(string reason) => Add("fail", 1407, $"not verified stopped: {reason}");

    public void IncarnationEnded(Incarnation incarnation) =>
        Add("info", 1408, $"incarnation {incarnation} ended, all services verified stopped");

    public void Rebooting(string reason) => Add("crit", 1409, $"rebooting this node: {reason}");

    public void RebootFailed(string reason) => Add("crit", 1410, $"cannot reboot this node; still trying to stop its services: {reason}");

    public void NotEscalating(string reason) =>
        Add("crit", 1411,
            $"the stop deadline passed and rebooting is disabled (--escalate none): {reason}. "
            + "No service starts on this node until all are verified stopped");

    public void RequestRefused(string request, string reason) => Add("warn", 1412, $"refused {request}: {reason}");

    public void NoCgroup(string problem) =>
        Add("warn", 1413,
            $"cannot create a cgroup ({problem}); tracking service processes by their environment. "
            + "A daemon that clears its environment is killed at lease expiry, but not after a service stop");

    public void JournalUnwritable(string service, string problem) =>
        Add("crit", 1414, $"the journal of {service} cannot be written: {problem}. Check the state directory");

    public void HandingOver(string reason) => Add("info", 1426, $"{reason}: moving services to other nodes first");

    public void Leaving(string reason) => Add("info", 1415, $"leaving: {reason}");

    public void BadOption(string problem) => Add("fail", 1417, problem);

    public void StateUnusable(string problem) => Add("crit", 1418, problem);

    public void ExecutorUnstartable(string problem) => Add("crit", 1419, $"the executor cannot be started: {problem}");

    public void WatchdogArmed(string path, TimeSpan timeout, TimeSpan asked) => Add(
        "info", 1420,
            $"watchdog {path} is armed with a timeout of {timeout.TotalSeconds:F0} s"
            + $"{(timeout == asked ? "" : $" ({asked.TotalSeconds:F0} s requested)")}");

    public void WatchdogLimited(string path, string reason) =>
        Add("warn", 1429, $"watchdog {path} does not replace a fence device: {reason}. Give this node a fence device if it has none");

    public void KernelParameterSet(string name, string value) =>
        Add("info", 1470, $"set kernel.{name}={value}, because softdog cannot reset a kernel that hangs with interrupts disabled");

    public void KernelParameterNotSet(string name, string value, string problem) =>
        Add("warn", 1471, $"cannot set kernel.{name}={value}, so a hung kernel may not reboot: {problem}. Set it with sysctl");

    public void ExecutorHangs(TimeSpan waited) =>
        Add("fail", 1430, $"the executor has no lease and has not responded for {waited.TotalSeconds:F0} s; restarting it");

    public void WatchdogNotRealTime(string problem) =>
        Add("warn", 1434,
            $"cannot feed the watchdog with real-time priority, so a busy processor can reset this machine: {problem}. "
            + "Grant the guard CAP_SYS_NICE and real-time runtime in its cgroup, or raise --watchdog-timeout");

    public void MemoryNotLocked(string problem) =>
        Add("warn", 1431, $"cannot lock the guard's memory, so paging can delay it: {problem}. Grant it CAP_IPC_LOCK");

    public void NotNotified(string problem) => Add("fail", 1432, problem);

    public void NoWatchdog(string problem) =>
        Add("warn", 1421, $"running without a watchdog, so this node is not reset if the guard hangs: {problem}");

    public void WatchdogStarves(TimeSpan timeout) =>
        Add("crit", 1422,
            $"the stop deadline passed without a verified stop: the watchdog resets this machine within {timeout.TotalSeconds:F0} s");

    public void WatchdogNotFed() => Add("fail", 1423, "the watchdog keepalive failed; retrying");

    public void LeaseHeld(Incarnation incarnation, long lateMilliseconds, OnLeaseLoss onLeaseLoss, long? leftMilliseconds) => Add(
        "crit", 1424,
            $"lease of incarnation {incarnation} expired {lateMilliseconds} ms ago without a renewal: "
            + $"services keep running ({onLeaseLoss}), but none can start"
            + (leftMilliseconds is { } left ? $"; they stop in {left} ms unless it is renewed" : ""));

    public void OnLeaseLossSet(OnLeaseLoss onLeaseLoss) => Add("warn", 1425, $"the lease loss policy is now {onLeaseLoss}");

    public void SignalIgnored(string signal) => Add(
        "info", 1427, $"{signal} ignored: use 'quorate config apply' to change the configuration and 'quorate status' to list services");

    /// <summary>Catalogue message #69: stopped because the node left or lost its lease; the distributed state is left as it is.</summary>
    public void UncleanStop(ServiceName service) => Add("warn", 69, $"#69: Unclean stop of {service.Name}");

    private void Add(string level, int number, string text) => add(level, number, text);
}
