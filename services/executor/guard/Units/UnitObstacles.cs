using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Units;

/// <summary>Finds out why a unit cannot be a resource on this node. It changes nothing.</summary>
internal static class UnitObstacles
{
    /// <summary>What is wrong with the unit itself; null if nothing is.</summary>
    public static string? Of(UnitState unit) => unit switch
    {
        { LoadError: { } error } => error,
        { IsJob: true } => $"{unit.Name} is a job, which ends when its work is done. Name its timer instead"
            + (unit.Activators.FirstOrDefault(name => UnitName.TypeOf(name) == "timer") is { } timer ? $", {timer}" : "")
            + ", or give it RemainAfterExit=yes",
        { RefusesRequests: true } => $"{unit.Name} has RefuseManualStart= or RefuseManualStop=, so the cluster cannot move it",
        _ when IsProtected(unit) => $"{unit.Name} is needed on every node, by the machine or by Quorate itself",
        _ => null,
    };

    /// <summary>Why systemd would skip the unit's start now; null if it would not, or if that is unknown.</summary>
    /// <remarks>systemd unloads a unit that it has skipped, and forgets which condition failed. So they are evaluated again.</remarks>
    public static async Task<string?> FindUnmetAsync(CheckContext context, UnitState unit)
    {
        List<UnitCondition> unmet = [];
        foreach (UnitCondition condition in unit.Conditions.Where(condition => !UnitPermits.IsOwn(condition)))
        {
            // The parameter is expanded already.
            string line = condition.Text.Replace("%", "%%", StringComparison.Ordinal);
            if (await context.TryAsync("systemd-analyze", "condition", "--", line) is { End: AgentEnd.Exited, ExitCode: 1 })
            {
                unmet.Add(condition);
            }
        }

        bool isTriggered = unit.Conditions.Except(unmet).Any(condition => condition.IsTriggering);
        unmet.RemoveAll(condition => condition.IsTriggering && isTriggered);
        return unmet.Count == 0 ? null
            : $"systemd skips {unit.Name}, because {string.Join(" and ", unmet.Select(condition => condition.Text))} does not hold";
    }

    /// <summary>True for a unit without which the node would not work.</summary>
    public static bool IsProtected(UnitState unit) => unit.IsBootTarget || UnitName.WithoutType(unit.Name).Split('-', 2) is
        ["dbus", ..] or ["networking" or "NetworkManager"] or ["systemd", "journald" or "networkd" or "resolved" or "udevd" or "logind"]
        or ["quorate", "node" or "quorum" or "scheduler" or "rmtab" or "postgresql" or "etcd" or "rabbitmq" or "amqp" or "control"
            or "repair" or "pair" or "setup" or "check"];
}
