using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>
/// Finds what is left of a systemd unit and of the units that stop with it. <c>systemctl stop</c> of an umbrella unit, such as
/// Debian's postgresql.service, returns while its instances are still shutting down.
/// </summary>
internal static class UnitCheck
{
    private const int UnitsMax = 256;
    private const string Properties = "--property=ActiveState,TasksCurrent,ControlGroup,Job,ConsistsOf,BoundBy,PropagatesStopTo";

    public static async Task<Finding> InspectAsync(CheckContext context)
    {
        if (!context.IsInstalled(SystemdUnit.Program))
        {
            return Finding.Inconclusive;
        }

        List<string> units = [context.Run.Type];
        List<string> left = [];
        for (int index = 0; index < units.Count; index++)
        {
            if (index == UnitsMax)
            {
                throw new IOException($"{units[0]} has more than {UnitsMax} parts");
            }

            string properties = await context.ExecuteAsync(SystemdUnit.Program, "show", Properties, "--", units[index]);
            units.AddRange([.. PartsOf(properties).Except(units)]);
            if (SystemdUnit.Judge(properties) != ResourceRunState.NotRunning)
            {
                left.Add(units[index]);
            }
        }

        if (left.Count == 0)
        {
            return Finding.Inconclusive;
        }

        string[] stop = [SystemdUnit.Program, "stop", "--no-ask-password"];
        return new Finding(SystemState.Present, $"unit {string.Join(", ", left)} has not stopped")
        {
            RemoveAsync = () => context.ExecuteAsync([.. stop, "--", .. left]),
            ForceAsync = async () =>
            {
                // The pending stop job keeps Restart= from starting the killed unit again.
                await context.TryAsync([.. stop, "--no-block", "--", .. left]);
                await context.ExecuteAsync([SystemdUnit.Program, "kill", "--signal=SIGKILL", "--", .. left]);
            },
        };
    }

    /// <summary>systemctl quotes a name that contains a backslash, and doubles the backslash.</summary>
    private static IEnumerable<string> PartsOf(string properties) =>
        from line in properties.Split('\n')
        let pair = line.Split('=', 2)
        where pair is ["ConsistsOf" or "BoundBy" or "PropagatesStopTo", _]
        from unit in pair[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select unit.Trim('"').Replace(@"\\", @"\", StringComparison.Ordinal);
}
