namespace Quorate.Executor.Guard.Agents;

/// <summary>Keeps <c>systemctl stop</c> from deadlocking while the machine shuts down.</summary>
/// <remarks>
/// At shutdown, a unit that is ordered before the node already has a stop job, which waits for the node to exit. A normal stop would wait
/// for that job. At other times dependencies must apply, because they stop the unit's parts.
/// </remarks>
internal static class UnitStop
{
    /// <summary>Returns the systemctl command to run in place of the given one.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="query">Runs a command and returns its standard output.</param>
    public static async Task<string[]> AdaptAsync(string[] command, Func<string[], Task<string>> query) =>
        command is [string program, "stop", ..] && (await query([program, "is-system-running"])).Trim() == "stopping"
            ? [program, "stop", "--job-mode=ignore-dependencies", .. command[2..]]
            : command;
}
