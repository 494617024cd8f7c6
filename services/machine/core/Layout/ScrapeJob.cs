using System.Text.Json;
using Quorate.Hosting.Access;

namespace Quorate.Machine.Core.Layout;

/// <summary>What Prometheus needs to read the metrics of the schedulers and the quorum replicas.</summary>
internal static class ScrapeJob
{
    public static string TokenOf(ClusterRecord cluster) => cluster.RequireSecrets().For("metrics token");

    public static byte[] HashOfToken(ClusterRecord cluster) =>
        cluster.MetricsTokenHash is { } hash ? Convert.FromHexString(hash) : AccessToken.HashOf(TokenOf(cluster));

    public static IEnumerable<string> TargetsOf(ClusterRecord cluster) => cluster.Servers.Select(server => $"{server}:{Ports.Scheduler}")
        .Concat(cluster.WithWitness(cluster.Servers).Select(replica => $"{replica}:{Ports.Quorum}"));

    public static string Of(ClusterRecord cluster) => $"""
        # Add this job to prometheus.yml, and copy {MachinePaths.AuthorityFile} to quorate-ca.pem beside that file.
        # Repeat both after quorate rotate.
        scrape_configs:
          - job_name: "{JsonEncodedText.Encode(cluster.Name)}"
            scheme: https
            tls_config:
              ca_file: quorate-ca.pem
            authorization:
              credentials: "{TokenOf(cluster)}"
            static_configs:
              - targets: [{string.Join(", ", TargetsOf(cluster).Select(target => $"\"{target}\""))}]

        """;
}
