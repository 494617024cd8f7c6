namespace Quorate.Machine.Core.Layout;

/// <summary>The systemd unit and the files of a private engine instance.</summary>
/// <param name="Kind">Identifies the engine in reports.</param>
/// <param name="Title">Its name in messages.</param>
/// <param name="Name">The unit.</param>
/// <param name="Directory">The data that the other servers can replace.</param>
/// <param name="Scripts">Programs that the processes do not map into memory.</param>
/// <param name="Settings">Files that the engine reads only at startup.</param>
internal sealed record EngineUnit(string Kind, string Title, string Name, string Directory, string[] Scripts, string[] Settings)
{
    /// <summary>Held by a command that stops or starts engines. The repair service then only reports.</summary>
    public const string Lock = "engines";

    public const long Megabyte = 1024 * 1024;

    public static EngineUnit Etcd { get; } =
        new("etcd", "etcd", "quorate-etcd", "/var/lib/quorate-etcd/member", [], ["/etc/quorate/etcd/environment"]);

    public static EngineUnit Database { get; } = new(
        "database", "PostgreSQL", "quorate-postgresql", "/var/lib/quorate-postgresql/data",
        ["/usr/bin/patroni", "/usr/local/bin/patroni", EngineFiles.PatroniWrapper], [EngineFiles.DatabaseAddressFile]);

    public static EngineUnit Broker { get; } = new(
        "broker", "RabbitMQ", "quorate-rabbitmq", "/var/lib/quorate-rabbitmq/data",
        [EngineFiles.BrokerProgram, EngineFiles.LocalBrokerProgram, "/usr/sbin/rabbitmq-server"],
        [
            "/etc/quorate/rabbitmq/environment", "/etc/quorate/rabbitmq/rabbitmq.conf", EngineFiles.BrokerAdvancedFile,
            EngineFiles.DistributionFile,
        ]);

    public string SuspendedFile => $"{MachinePaths.RepairDirectory}/{Kind}.suspended";

    public string SetAside => $"{Directory}.replaced";

    /// <summary>Exists from a rebuild until the engine works.</summary>
    public string IncompleteFile => $"{Directory}.incomplete";

    public string Home => $"/var/lib/{Name}";

    /// <summary>The unit's name without its prefix.</summary>
    public string Program => Name["quorate-".Length..];

    /// <summary>Root's copy of its certificate and key.</summary>
    public string CertificateFile => $"{MachinePaths.SetupDirectory}/{Program}.pem";

    public string CertificateCopy => $"/etc/quorate/{Program}/server.pem";
}
