using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;

namespace Quorate.Machine.Service.Rotating;

/// <summary>This machine's part of the present step of a rotation. Quorate's daemons keep running, and read the new files.</summary>
internal sealed class RotationPart(LocalMachine machine)
{
    public async Task ApplyAsync()
    {
        using IDisposable held = await machine.Store.LockAsync("rotation");
        ClusterRecord cluster = await machine.Peers.RefreshAsync();
        if (!SecretRotation.Pending(cluster).Contains(machine.Node))
        {
            return;
        }

        await (cluster.Rotation == RotationStep.Trust ? RequireCurrentDaemonsAsync() : Task.CompletedTask);
        if (cluster.Secrets is not null)
        {
            // The engines read the authorities only at their start. A restart also ends the sessions of the old passwords.
            await (cluster.Rotation == RotationStep.Switch
                ? SwitchAsync() : new EngineRestart(new(machine.Host, isDryRun: false), machine) { IsRequired = true }.RunAsync());
        }

        string server = cluster.Secrets is null ? machine.Peers.Others(cluster)[0] : machine.Node;
        await Retry.DoAsync(server, () => machine.Peers.SendAsync(server, SetupRequest.ConfirmRotation, cluster.Rotation), machine);
    }

    private async Task SwitchAsync()
    {
        await Retry.DoAsync("the engines", new PasswordWatch(machine).CheckAsync, machine);
        await CertificateRenewal.RenewLocalAsync(machine, keepsKeys: false);
        await Retry.DoAsync(
            "the new password", () => ExistingEngines.FindPrimaryAsync(DatabaseAccess.WriterConnection(machine.Cluster), machine), machine);
    }

    /// <summary>A daemon of an earlier release would keep its passwords, and be locked out.</summary>
    private async Task RequireCurrentDaemonsAsync()
    {
        foreach (string unit in (string[])["quorate-node", "quorate-rmtab", .. machine.Layout.Replicas.Select(replica => replica.Unit)])
        {
            string? program = await machine.TryRunAsync(["readlink", $"/proc/{await machine.Units.ShowAsync(unit, "MainPID")}/exe"]);
            if (!machine.IsContainerHost && program is not null && !IsInstalled(program.Trim()))
            {
                throw new SetupException($"{unit} was not restarted after an upgrade; run there: quorate node refresh --restart");
            }
        }
    }

    /// <summary>Each build has a directory of its own.</summary>
    private bool IsInstalled(string program) =>
        machine.Host.Exists(program) && Path.GetDirectoryName(program) == Path.GetDirectoryName(Environment.ProcessPath);
}
