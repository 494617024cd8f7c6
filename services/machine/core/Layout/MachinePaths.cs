namespace Quorate.Machine.Core.Layout;

/// <summary>The files that several parts of an installed machine use.</summary>
internal static class MachinePaths
{
    public const string ClusterConf = "/etc/cluster/cluster.conf";
    public const string AddressFile = "/etc/quorate/api";
    public const string TokenFile = "/etc/quorate/token.operator";
    public const string AuthorityFile = "/etc/quorate/trust/ca.pem";
    public const string SetupDirectory = "/etc/quorate/setup";
    public const string StateFile = $"{SetupDirectory}/machine.json";
    public const string RecordFile = $"{SetupDirectory}/cluster.json";
    public const string CertificateFile = $"{SetupDirectory}/server.pem";
    public const string QuorumDirectory = "/var/lib/quorate-quorum";
    public const string PositionFile = $"{QuorumDirectory}/arbiter.json";
    public const string ConfigurationCopies = "/var/lib/quorate-node/executor/configurations";
    public const string RepairDirectory = "/run/quorate-repair";
    public const string ActiveBrokerFile = "/run/quorate-amqp/active";
    public const string ReportFile = $"{RepairDirectory}/report.json";

    public static readonly string[] StateDirectories =
        [.. "node rmtab quorum etcd postgresql rabbitmq pair".Split(' ').Select(name => $"/var/lib/quorate-{name}")];
}
