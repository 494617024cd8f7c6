using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Simulation.Repair;

/// <summary>One certificate that suits every file, so that no schedule spends time on issuing any.</summary>
internal static class SimulatedCertificate
{
    public static string Text { get; } = Issue();

    private static string Issue()
    {
        DateTimeOffset now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        (string authority, string key) = Certificates.CreateAuthority(now);
        ClusterRecord cluster = new()
        {
            Name = "simulated", Authority = authority, RmtabPassword = "", Servers = [], ServersWanted = 0,
            Secrets = new(key, "", null, null),
        };
        return Certificates.Issue(cluster, "simulated", now, "", CertificateHolders.All);
    }
}
