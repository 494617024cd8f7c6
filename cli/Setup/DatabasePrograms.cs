using System.Globalization;
using Quorate.Cli.Repair;

namespace Quorate.Cli.Setup;

/// <summary>Selects the major version of PostgreSQL that Patroni runs on this server.</summary>
internal static class DatabasePrograms
{
    /// <summary>The major version of this server's data; null if it has none.</summary>
    public static int? DataVersion() =>
        int.TryParse(MachineStore.ReadOrEmpty($"{EngineUnit.Database.Directory}/PG_VERSION"), CultureInfo.InvariantCulture, out int version)
            ? version : null;

    public static async Task<long> DataMegabytesAsync(CancellationToken cancellation)
    {
        string? usage = await SystemProgram.TryRunAsync(["du", "-sm", EngineUnit.Database.Directory], cancellation);
        return long.TryParse(usage?.Split('\t')[0], out long size) ? size : 0;
    }

    /// <summary>The directory with the programs of a version; of the newest for null.</summary>
    public static async Task<string> RequireAsync(int? version, CancellationToken cancellation) =>
        (await PatroniCluster.FindProgramsAsync(version, cancellation))?.Directory
        ?? throw new SetupException($"PostgreSQL {version} is not installed");

    /// <summary>Wraps a command so that it runs as the user postgres.</summary>
    public static string[] AsOwner(params string[] command) =>
    [
        "setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "-i",
        $"--chdir={Path.GetDirectoryName(EngineUnit.Database.Directory)}", "PATH=/usr/bin:/bin", .. command,
    ];

    public static async Task SelectAsync(string directory, CancellationToken cancellation)
    {
        await SystemProgram.RunAsync(
            ["ln", "--symbolic", "--force", "--no-target-directory", directory, PatroniCluster.ProgramsLink], cancellation);
        await SystemProgram.RunAsync(["sync", Path.GetDirectoryName(PatroniCluster.ProgramsLink) ?? "/"], cancellation);
    }
}
