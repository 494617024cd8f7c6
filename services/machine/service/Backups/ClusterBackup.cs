using System.Net;
using Quorate.Hosting.Access;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;

namespace Quorate.Machine.Service.Backups;

/// <summary><c>quorate backup</c> and <c>restore</c>. A restore is <c>init --adopt</c> with the old secrets and history.</summary>
internal sealed class ClusterBackup(SetupSteps steps, LocalMachine machine)
{
    private static readonly TimeSpan FailoverTimeMax = TimeSpan.FromSeconds(30);

    private static Version Release => typeof(ClusterBackup).Assembly.GetName().Version ?? new();

    public Task SaveAsync(string path)
    {
        machine.Store.RequireNoExclusion();
        machine.Cluster.RequireSecrets();
        SetupException.ThrowIfAny(
        [
            machine.Cluster.IsServer(machine.Node) ? null : "this machine is the witness; run the command on a server",
            Directory.Exists(Path.GetDirectoryName(path)) && !Directory.Exists(path) && !path.StartsWith("/dev/", StringComparison.Ordinal)
                ? null : $"{path} is not a file in an existing directory",
        ]);
        return steps.RunAsync($"write {path}, which holds all secrets of the cluster", async () =>
        {
            using BackupArchive archive = new();
            await (machine.Layout.Role.RunsBroker ? OperatorDefinitions.SaveAsync(machine) : Task.CompletedTask);
            await Retry.DoAsync("the database", new DatabaseDump(archive, machine).SaveAsync, machine, FailoverTimeMax);
            (archive[BackupArchive.Release], archive[BackupArchive.Record]) = ($"{Release}\n", MachineJson.Write(machine.Cluster));
            Array.ForEach(BackupArchive.Settings, file => archive[file] = machine.Host.Read(file));
            archive.Save(path);
        });
    }

    /// <summary>Returns the record in the backup.</summary>
    public async Task<ClusterRecord> RestoreAsync(string path, string? node, IPAddress? address)
    {
        using BackupArchive archive = new();
        archive.Load(path);
        if (!Version.TryParse(archive[BackupArchive.Release], out Version? release) || release > Release
            || MachineJson.Read<ClusterRecord>(archive[BackupArchive.Record]) is not { } saved)
        {
            throw new SetupException($"{path} is from release {release?.ToString(3)}; install that release or a later one");
        }

        DatabaseDump dump = new(archive, machine);
        await dump.CheckAsync();
        Enrollment.RequireSameAddress(address, machine);
        string self = node ?? MachineNames.MatchHost(saved.Servers, Environment.MachineName);
        SetupException.ThrowIfAny(machine.Store.FindCluster() is null && saved.Witness is { } witness
            ? await Preflight.FindMembersAsync(saved, [witness], machine) : []);
        MachineRole role = machine.Store.FindCluster() is null
            ? await Enrollment.InitAsync(
                RestoredRecord.Of(saved, self, AccessToken.NewSecret(), machine.Host.Time.GetUtcNow()),
                archive[BackupArchive.Configuration], archive.Digest(), address, steps, machine)
            : machine.State.OptionsDigest == archive.Digest() ? machine.Layout.Role
            : throw new SetupException("this machine belongs to a cluster, and nothing was changed. First reset every machine with: "
                + "quorate node remove NODE --force --keep-services");
        if (machine.Store.FindState() is not { IsComplete: true })
        {
            await Adoption.ApplyAsync(steps, machine);
            await steps.RunAsync("restore the settings", () => machine.Store.WriteAsync(
                [.. BackupArchive.Settings.Where(file => archive[file] != "")
                    .Select(file => new GeneratedFile(file, archive[file], "root"))]));
        }

        await new MachineSetup(role, steps, machine).RunAsync(isJoining: false, () => steps.RunAsync("restore the database", async () =>
        {
            await dump.RestoreAsync();
            await (role.RunsBroker ? OperatorDefinitions.RestoreAsync(machine) : Task.CompletedTask);
        }));
        return saved;
    }
}
