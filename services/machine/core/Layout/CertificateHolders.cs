namespace Quorate.Machine.Core.Layout;

/// <summary>Decides whose certificates each engine refuses. One authority signs them all, so a certificate names its holder.</summary>
/// <remarks>
/// A server's own certificate names none and opens every engine, because its holders control the database anyway. Neither does one of
/// release 0.5.0, which works until the next rotation; so the machines can be upgraded in any order.
/// </remarks>
internal static class CertificateHolders
{
    public const string Etcd = "etcd.quorate.invalid";
    public const string Database = "postgresql.quorate.invalid";
    public const string Broker = "rabbitmq.quorate.invalid";
    public const string Witness = "witness.quorate.invalid";

    public static readonly string[] All = [Etcd, Database, Broker, Witness];

    /// <summary>etcd passes each JSON request on to itself, with its own certificate.</summary>
    public static Admission EtcdClients { get; } = new("/etc/quorate/etcd/clients.pem", [Broker, Witness]);

    public static Admission EtcdPeers { get; } = new("/etc/quorate/etcd/peers.pem", [Database, Broker, Witness]);

    public static Admission PatroniClients { get; } = new("/etc/quorate/postgresql/clients.pem", [Etcd, Broker, Witness]);

    /// <summary>The name in one of a machine's certificates; null for a server's own.</summary>
    public static string? NameIn(string certificateFile, bool isWitness) =>
        certificateFile == EngineUnit.Etcd.CertificateFile ? Etcd
        : certificateFile == EngineUnit.Database.CertificateFile ? Database
        : certificateFile == EngineUnit.Broker.CertificateFile ? Broker
        : isWitness ? Witness : null;

    public static Admission[] AdmissionsOf(EngineUnit engine) =>
        engine == EngineUnit.Etcd ? [EtcdClients, EtcdPeers] : engine == EngineUnit.Database ? [PatroniClients] : [];

    /// <param name="File">The copy of the authority against which a port verifies its clients.</param>
    /// <param name="Refused">The holders that this copy does not vouch for.</param>
    internal sealed record Admission(string File, string[] Refused);
}
