using System.ComponentModel;
using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Contracts;

namespace Quorate.Cli.Fence;

/// <summary><c>quorate fence ack --start-alone</c> among three servers or with a witness, which needs the companion.</summary>
internal static class SurvivorStart
{
    public const string Subcommand = "start-alone";

    /// <summary>The companion's exit status if the database works, or the layout is another.</summary>
    public const int NotNeeded = 4;

    private const string Program = "/opt/quorate/quorate";

    /// <summary>What may be lost, in every layout.</summary>
    public static string Warning(IEnumerable<string> absent) =>
        "Continuing with this server's database. Commands and configuration changes that it lacks are lost, and all other copies "
        + "will be discarded. Services that still run may restart. "
        + $"Data that your services replicate may also be newer on {string.Join(" and ", absent)}.";

    /// <summary>Null if the nodes are to be acknowledged in the usual way.</summary>
    public static async Task<CommandReply?> TryAsync(string[] nodes, CancellationToken cancellation)
    {
        if (!InstalledCluster.IsSelected() || !Environment.IsPrivilegedProcess)
        {
            return null;
        }

        try
        {
            using Process companion = Process.Start(Program, ["node", Subcommand, "--", .. nodes]);
            await companion.WaitForExitAsync(cancellation);
            return companion.ExitCode switch
            {
                NotNeeded => null,
                ExitCode.Done => Reply(ResultCode.Success, "this server continues; the other machines rejoin when they return"),
                _ => Reply(ResultCode.Invalid, "this server has not started; see the message on standard error"),
            };
        }
        catch (Win32Exception failure)
        {
            return Reply(ResultCode.Invalid, $"cannot run {Program}: {failure.Message}");
        }
    }

    public static CommandReply Reply(ResultCode result, string reason) =>
        new() { Result = result, Code = (int)result, Reasons = [reason] };
}
