using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Engines;

/// <summary>Finds installed engines that are newer than any tested, and a Patroni that is too old or cannot be adapted.</summary>
internal static class EngineVersions
{
    private const string Kind = "version";

    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(1);

    public static async Task<ServerProblem[]> CheckAsync(MachineRole role, LocalMachine machine)
    {
        string? etcd = role.RunsDatabase || role.IsWitness ? await machine.TryRunAsync(["etcd", "--version"], TimeMax) : null;
        string? patroni = !role.RunsDatabase ? null : await AskPatroniAsync(machine);
        int? postgres = role.RunsDatabase ? role.PostgresVersion ?? (await DatabasePrograms.FindAsync(null, machine))?.Version : null;
        return Assess(role.Node, etcd, patroni, postgres, role.RunsBroker ? BrokerPrograms.VersionOf(BrokerPrograms.Find()) : null);
    }

    /// <summary>Why this machine's Patroni cannot run its newest PostgreSQL, which a new or upgraded database would use.</summary>
    public static async Task<string?> CheckNewestPostgresAsync(LocalMachine machine) => PatroniSupport.FindMismatch(
        (await AskPatroniAsync(machine) ?? "").Split('\n')[0], (await DatabasePrograms.FindAsync(null, machine))?.Version);

    /// <param name="etcd">The output of etcd --version.</param>
    /// <param name="patroni">The output of quorate-patroni --check.</param>
    public static ServerProblem[] Assess(string node, string? etcd, string? patroni, int? postgres, Version? broker)
    {
        string[] lines = (patroni ?? "").TrimEnd().Split('\n');
        string?[] engines =
        [
            TestedEngine.Etcd.DescribeIfNewer(TestedEngine.FindVersion(etcd)),
            TestedEngine.Patroni.DescribeIfNewer(TestedEngine.FindVersion(lines[0])),
            TestedEngine.Postgres.DescribeIfNewer(new(postgres ?? 0, 0)), TestedEngine.Broker.DescribeIfNewer(broker),
        ];
        string newer = string.Join(", ", engines.OfType<string>());
        string? mismatch = PatroniSupport.FindMismatch(lines[0], postgres);
        return
        [
            .. MachineLayout.When(mismatch is not null, new ServerProblem(
                Kind, ServerProblem.Warning, $"On {node}, {mismatch}",
                $"Upgrade Patroni, and run on {node}: quorate node refresh --restart")),
            .. MachineLayout.When(mismatch is null && lines.Length > 1, new ServerProblem(
                Kind, ServerProblem.Warning, $"The database on {node} lacks protections: {string.Join("; ", lines[1..])}",
                $"Install a tested Patroni (see requirements.md), and run on {node}: quorate node refresh --restart")),
            .. MachineLayout.When(newer.Length > 0, new ServerProblem(
                Kind, ServerProblem.Note, $"An engine on {node} is newer than any that Quorate was tested with: {newer}",
                "Test the loss of a server before you rely on it")),
        ];
    }

    private static Task<string?> AskPatroniAsync(LocalMachine machine)
    {
        string user = EngineUnit.Database.Name;
        return machine.TryRunAsync(
            ["setpriv", $"--reuid={user}", $"--regid={user}", "--init-groups", EngineFiles.PatroniWrapper, "--check"], TimeMax);
    }
}
