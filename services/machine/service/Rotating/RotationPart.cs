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

        if (cluster.RunsReplica(machine.Node))
        {
            // The engines read the authorities only at their start. A restart also ends the sessions of the old passwords.
            await (cluster.Rotation == RotationStep.Switch
                ? SwitchAsync() : new EngineRestart(new(machine.Host, isDryRun: false), machine) { IsRequired = true }.RunAsync());
        }

        string server = cluster.IsServer(machine.Node) ? machine.Node : machine.Peers.Others(cluster)[0];
        await Retry.DoAsync(server, () => machine.Peers.SendAsync(server, SetupRequest.ConfirmRotation, cluster.Rotation), machine);
    }

    private async Task SwitchAsync()
    {
        if (!machine.Cluster.IsServer(machine.Node))
        {
            await CertificateRenewal.RenewLocalAsync(machine, keepsKeys: false);
            return;
        }

        await Retry.DoAsync("the engines", new PasswordWatch(machine).CheckAsync, machine);
        await CertificateRenewal.RenewLocalAsync(machine, keepsKeys: false);
        await Retry.DoAsync(
            "the new password", () => ExistingEngines.FindPrimaryAsync(DatabaseAccess.WriterConnection(machine.Cluster), machine), machine);
    }
}
