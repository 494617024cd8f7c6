using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Quorate.Hosting.Access;

/// <summary>Turns off the library defaults with which a connection to one server first contacts another.</summary>
internal static class Outbound
{
    /// <summary>A handler that uses no proxy, follows no redirect and downloads no certificate.</summary>
    public static SocketsHttpHandler CreateHandler()
    {
        SocketsHttpHandler handler = new() { UseProxy = false, AllowAutoRedirect = false };
        WithoutDownloads(handler.SslOptions);
        return handler;
    }

    /// <summary>.NET fetches a missing issuer from the URL in the peer's certificate, for up to 15 s and without cancellation.</summary>
    public static SslClientAuthenticationOptions WithoutDownloads(SslClientAuthenticationOptions options)
    {
        options.CertificateChainPolicy ??= new X509ChainPolicy { RevocationMode = options.CertificateRevocationCheckMode };
        options.CertificateChainPolicy.DisableCertificateDownloads = true;
        return options;
    }

    /// <summary>
    /// Npgsql and libpq prefer GSS encryption, which waits for Kerberos and then replaces TLS with its check of the certificate.
    /// A mode in <paramref name="connectionString"/> takes precedence.
    /// </summary>
    public static string WithoutGss(string connectionString) => $"GSS Encryption Mode=Disable;{connectionString}";
}
