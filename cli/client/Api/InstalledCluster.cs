using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Hosting.Settings;

namespace Quorate.Cli.Api;

/// <summary>The cluster that this machine belongs to through <c>quorate init</c> or <c>quorate join</c>.</summary>
internal static class InstalledCluster
{
    public const string AddressFile = "/etc/quorate/api";
    public const string TokenFile = "/etc/quorate/token.operator";
    public const string AuthorityFile = "/etc/quorate/trust/ca.pem";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>True if the machine has a cluster, and neither QUORATE_API nor a lab names another.</summary>
    public static bool IsSelected()
    {
        if (!string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable(ApiAddress.Variable)) || !File.Exists(AddressFile))
        {
            return false;
        }

        DirectoryInfo? place = new(ApiAddress.WorkingDirectory());
        while (place is not null && !File.Exists(Path.Combine(place.FullName, ".lab", "env")))
        {
            place = place.Parent;
        }

        return place is null;
    }

    /// <param name="token">Null uses root's token, which is sent to no other cluster.</param>
    /// <exception cref="AccessRefusedException">A file cannot be read.</exception>
    public static ClusterApi Connect(string? token)
    {
        try
        {
            Uri[] addresses = [.. SecretFile.Read(AddressFile).Split(',').Select(address => new Uri(address))];
            token ??= SecretFile.Read(TokenFile);
            SocketsHttpHandler handler = new() { ConnectTimeout = ConnectTimeout, UseProxy = false };
            handler.SslOptions.CertificateChainPolicy = TrustOnly(File.ReadAllText(AuthorityFile));
            return new ClusterApi(addresses, handler, token);
        }
        catch (Exception failure) when (
            failure is SettingsException or IOException or UnauthorizedAccessException or CryptographicException or UriFormatException)
        {
            string remedy = Environment.IsPrivilegedProcess ? "Run quorate node refresh" : "Run as root, or give --token-file";
            throw new AccessRefusedException($"cannot connect to this machine's cluster: {failure.Message} {remedy}", failure);
        }
    }

    /// <summary>Trusts one certificate authority, given in PEM, instead of the system's.</summary>
    public static X509ChainPolicy TrustOnly(string authority) => HttpTransport.TrustOnly(X509Certificate2.CreateFromPem(authority));
}
