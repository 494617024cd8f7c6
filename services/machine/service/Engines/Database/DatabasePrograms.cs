using System.Globalization;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Selects the major version of PostgreSQL that Patroni runs on this server.</summary>
internal static class DatabasePrograms
{
    public const int VersionMin = 15;
    private const int VersionsSearched = 30;

    /// <summary>The major version of this server's data; null if it has none.</summary>
    public static int? DataVersion(LocalMachine machine) =>
        int.TryParse(machine.Host.Read($"{EngineUnit.Database.Directory}/PG_VERSION"), CultureInfo.InvariantCulture, out int version)
            ? version : null;

    public static async Task<long> DataMegabytesAsync(LocalMachine machine)
    {
        string? usage = await machine.TryRunAsync(["du", "-sm", EngineUnit.Database.Directory]);
        return long.TryParse(usage?.Split('\t')[0], out long size) ? size : 0;
    }

    /// <summary>The directory with the programs of a version; of the newest for null.</summary>
    public static async Task<string> RequireAsync(int? version, LocalMachine machine) =>
        (await FindAsync(version, machine))?.Directory
        ?? throw new SetupException($"PostgreSQL {version} is not installed");

    /// <summary>Wraps a command so that it runs as the owner of the data, and connects as superuser.</summary>
    public static string[] AsOwner(LocalMachine machine, params string[] command)
    {
        string user = EngineAccounts.UserOf(EngineUnit.Database, machine.Host.Read);
        return
        [
            "setpriv", $"--reuid={user}", $"--regid={user}", "--init-groups",
            "env", "-i", $"--chdir={EngineUnit.Database.Home}", "PATH=/usr/bin:/bin", "PGUSER=postgres", .. command,
        ];
    }

    public static async Task SelectAsync(string directory, LocalMachine machine)
    {
        await machine.RunAsync(
            ["ln", "--symbolic", "--force", "--no-target-directory", directory, EngineFiles.ProgramsLink]);
        await machine.RunAsync(["sync", "--data", Path.GetDirectoryName(EngineFiles.ProgramsLink) ?? "/"]);
    }

    /// <summary>Finds a major version of PostgreSQL (null: the newest) in Debian's, PGDG's, SUSE's or Red Hat's layout.</summary>
    public static async Task<(string Directory, int Version)?> FindAsync(int? wanted, LocalMachine machine)
    {
        string? directory = Enumerable.Range(wanted ?? VersionMin, wanted is null ? VersionsSearched : 1).Reverse()
            .SelectMany(version => new[] { $"/usr/lib/postgresql/{version}", $"/usr/pgsql-{version}", $"/usr/lib/postgresql{version}" })
            .Append("/usr").Select(prefix => $"{prefix}/bin").FirstOrDefault(candidate => machine.Host.Exists($"{candidate}/postgres"));
        return directory is not null
            && (await machine.RunAsync([$"{directory}/postgres", "--version"])).Split(' ', '.') is [_, _, var major, ..]
            && int.TryParse(major, CultureInfo.InvariantCulture, out int number) && number >= VersionMin && number == (wanted ?? number)
                ? (directory, number) : null;
    }
}
