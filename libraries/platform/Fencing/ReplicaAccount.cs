using System.Globalization;
using Quorate.Hosting.Files;

namespace Quorate.Hosting.Fencing;

/// <summary>Lets root run a fence agent as the quorum replica does, so that it finds the credentials that the replica has tested.</summary>
/// <remarks>The groups and capabilities are those of quorate-quorum.service.</remarks>
internal static class ReplicaAccount
{
    private static readonly (string Name, int Bit)[] Capabilities =
        [("dac_read_search", 2), ("net_raw", 13), ("ipc_lock", 14), ("sys_rawio", 17), ("sys_nice", 23)];

    /// <summary>The words that precede the agent in its command; none if the replica runs as root.</summary>
    /// <param name="home">The replica's state directory. At each start, systemd gives it to the user of the unit.</param>
    public static string[] CommandPrefix(string home)
    {
        if (FileStatus.Of(home) is not { Owner: not 0 } state)
        {
            return [];
        }

        // setpriv fails if it is to pass on a capability that a container withholds.
        ulong own = ulong.Parse(
            File.ReadLines("/proc/self/status").First(line => line.StartsWith("CapPrm:", StringComparison.Ordinal)).Split('\t')[1],
            NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        string kept = string.Join(',', Capabilities.Select(one => (((own >> one.Bit) & 1) == 1 ? '+' : '-') + one.Name));
        return
        [
            "setpriv", $"--reuid={state.Owner}", $"--regid={state.Group}", "--groups=disk,dialout", "--no-new-privs",
            $"--inh-caps={kept}", $"--ambient-caps={kept}", "env", $"HOME={home}",
        ];
    }
}
