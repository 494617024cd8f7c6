using System.CommandLine;
using System.Security.Cryptography.X509Certificates;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate certificates renew</c>. Only servers have certificates, and each issues its own.</summary>
internal static class CertificateRenewal
{
    public static readonly TimeSpan RenewBefore = TimeSpan.FromDays(90);

    public static Command Create() => new("certificates", "Manage the TLS certificates that quorate init and join created.")
    {
        SetupSteps.Define(
            new("renew", "Give every server a new certificate, without a restart. Run it on a server."),
            (_, steps, cancellation) => RenewAllAsync(steps, cancellation)),
    };

    public static bool IsDue()
    {
        using X509Certificate2 certificate = MachineStore.Certificate();
        return certificate.NotAfter - DateTime.Now < RenewBefore;
    }

    public static async Task RenewLocalAsync(CancellationToken cancellation)
    {
        string node = MachineStore.State().Node;
        ClusterRecord cluster = await MachineStore.UpdateAsync(async () =>
        {
            string previous = MachineStore.ReadOrEmpty(MachineStore.CertificateFile);
            string issued = Certificates.Issue(MachineStore.Cluster(), node, DateTimeOffset.UtcNow, previous);
            await MachineStore.WriteAsync([new(MachineStore.CertificateFile, issued, "root")], cancellation);
            return MachineStore.Cluster();
        }, cancellation);
        // etcd and Quorate's daemons check the file at each handshake.
        if (cluster.RunsDatabase(node))
        {
            await SystemProgram.RunAsync(["systemctl", "try-reload-or-restart", "quorate-postgresql"], cancellation);
        }

        if (cluster.RunsBroker(node))
        {
            await new RabbitCluster(cancellation).ReloadCertificateAsync();
        }
    }

    private static async Task RenewAllAsync(SetupSteps steps, CancellationToken cancellation)
    {
        ClusterRecord cluster = MachineStore.Cluster();
        cluster.RequireSecrets();
        await steps.RunAsync($"renew the certificate of {MachineStore.State().Node}", () => RenewLocalAsync(cancellation));
        ServerPeers peers = new(cancellation);
        List<string> failed = [];
        foreach (string server in peers.Others(cluster))
        {
            await steps.RunAsync($"renew the certificate of {server}", async () =>
            {
                if (await peers.TrySendAsync(server, SetupRequest.Renew) is null)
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
