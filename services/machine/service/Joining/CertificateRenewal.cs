using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Host;

namespace Quorate.Machine.Service.Joining;

/// <summary><c>quorate certificates renew</c>. Each server issues its own certificates, and the witness's.</summary>
internal static class CertificateRenewal
{
    public static Task RenewIfDueAsync(LocalMachine machine) =>
        machine.Layout.CertificateFiles.Any(file => Certificates.IsDue(machine.Host.Read(file), machine.Host.Time.GetUtcNow()))
            ? RenewLocalAsync(machine) : Task.CompletedTask;

    public static async Task RenewLocalAsync(LocalMachine machine, bool keepsKeys = true)
    {
        await machine.Store.UpdateAsync(async () =>
        {
            await machine.Store.WriteAsync(
                await Task.WhenAll(machine.Layout.CertificateFiles.Select(file => machine.Store.RenewAsync(machine.Layout, file, keepsKeys))));
            return machine.Cluster;
        });
        // Quorate's daemons check the file at each handshake.
        await Task.WhenAll(IEngine.Of(machine).Select(engine => engine.ReloadCertificateAsync()));
    }

    public static async Task RenewAllAsync(SetupSteps steps, LocalMachine machine)
    {
        ClusterRecord cluster = machine.Cluster;
        cluster.RequireSecrets();
        await steps.RunAsync($"renew the certificate of {machine.Node}", () => RenewLocalAsync(machine));
        List<string> failed = [];
        foreach (string server in machine.Peers.Others(cluster))
        {
            await steps.RunAsync($"renew the certificate of {server}", async () =>
            {
                if (await machine.Peers.TrySendAsync(server, SetupRequest.Renew) is null)
                {
                    failed.Add(server);
                }
            });
        }

        if (failed.Count > 0)
        {
            throw new SetupException($"renewal failed on {string.Join(", ", failed)}. If a certificate has expired, run the command there");
        }
    }
}
