using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>
/// Finds what is left of a systemd unit and of the units that stop with it. <c>systemctl stop</c> of an umbrella unit, such as
/// Debian's postgresql.service, returns while its instances are still shutting down.
/// </summary>
internal static class UnitCheck
{
    /// <param name="context">The stop or probe.</param>
    /// <param name="includesActivators">False in a search for copies, where a socket that only listens is no copy.</param>
    public static async Task<Finding> InspectAsync(CheckContext context, bool includesActivators)
    {
        if (!context.IsInstalled(SystemdUnit.Program))
        {
            return Finding.Inconclusive;
        }

        UnitGraph graph = new(context);
        List<UnitProperties> members = await graph.MembersAsync(context.Run.Type);
        List<UnitProperties> activators = includesActivators ? await graph.ActivatorsAsync(members) : [];
        string[] left = [.. members.Where(unit => !unit.IsStopped).Select(unit => unit.Name), .. await graph.ConnectionsAsync(members)];
        if (left.Length == 0 && activators.Count == 0)
        {
            return Finding.Inconclusive;
        }

        // Stopping a target of the boot could stop the whole machine.
        string[] units = [.. activators.Where(unit => !unit.IsBootTarget).Select(unit => unit.Name).Union(left)];
        string[] stop = [SystemdUnit.Program, "stop", "--no-ask-password"];
        Finding finding = new(SystemState.Present, activators.Count > 0
            ? $"unit {string.Join(", ", activators.Select(unit => unit.Name))} is active and can start {context.Run.Type} again"
            : $"unit {string.Join(", ", left)} has not stopped");
        return units.Length == 0 ? finding : finding with
        {
            RemoveAsync = () => context.ExecuteAsync([.. stop, "--", .. units]),
            ForceAsync = async () =>
            {
                // The pending stop job keeps Restart= from starting the killed unit again.
                await context.TryAsync([.. stop, "--no-block", "--", .. units]);
                await context.ExecuteAsync([SystemdUnit.Program, "kill", "--signal=SIGKILL", "--", .. units]);
            },
        };
    }
}
