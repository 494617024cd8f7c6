namespace Quorate.Machine.Core.Layout;

/// <summary>The names of packages and files that differ between Linux distributions.</summary>
/// <param name="UsesRpm">It is of Red Hat's or SUSE's family. All others get Debian's names.</param>
internal sealed record Distribution(bool UsesRpm)
{
    /// <summary>Of Debian, Red Hat and SUSE.</summary>
    private static readonly string[] AuthorityBundles =
        ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem"];

    public string Etcd => UsesRpm ? "etcd, from PostgreSQL's extras repository (see installation.md)" : "etcd-server";

    public string Patroni =>
        UsesRpm ? "patroni and patroni-etcd, from PostgreSQL's repository (see installation.md)" : "patroni and python3-etcd";

    public string Broker => UsesRpm ? "rabbitmq-server (see installation.md for its repository)" : "rabbitmq-server";

    public string PostgresClient => UsesRpm ? "postgresql" : "postgresql-client";

    /// <param name="read">Returns a file's text; empty if it is missing.</param>
    public static Distribution Of(Func<string, string> read) => new(read("/etc/os-release").Split('\n')
        .Select(line => line.Split('=', '"', '\'', ' '))
        .Any(words => words[0] is "ID" or "ID_LIKE" && words.Any(word => word is "rhel" or "fedora" or "suse" or "sles")));

    /// <summary>The file with the certificate authorities that the system trusts.</summary>
    public static string FindAuthorityBundle(Func<string, bool> exists) => AuthorityBundles.FirstOrDefault(exists)
        ?? throw new SetupException("this machine has no bundle of trusted certificates; install ca-certificates");

    /// <param name="version">That of the other servers; null if there are none.</param>
    public string Postgres(int? version) => version is null
        ? $"{(UsesRpm ? "postgresql-server" : "postgresql")} (15 or later)"
        : $"{(UsesRpm ? $"postgresql{version}-server" : $"postgresql {version}")}, as on the other servers";
}
