using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Service.Engines;

namespace Quorate.Machine.Service.Joining;

/// <summary><c>quorate certificates renew</c>. Only servers have certificates, and each issues its own.</summary>
internal static class CertificateRenewal
{
    public static bool IsDue()
    {
        using X509Certificate2 certificate = Certificates.Own();
        return certificate.NotAfter - DateTime.Now < Certificates.RenewBefore;
    }

    public static async Task RenewLocalAsync(LocalMachine machine)
    {
        await machine.Store.UpdateAsync(async () =>
        {
            string previous = machine.Host.Read(MachinePaths.CertificateFile);
            string issued = Certificates.Issue(machine.Cluster, machine.Node, machine.Host.Time.GetUtcNow(), previous);
            await machine.Store.WriteAsync([new(MachinePaths.CertificateFile, issued, "root")]);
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
