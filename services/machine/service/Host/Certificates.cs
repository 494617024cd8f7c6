using System.Buffers.Text;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Client.Http;

namespace Quorate.Machine.Service.Host;

/// <summary>The cluster's private certificate authority.</summary>
internal static class Certificates
{
    private const string AuthorityName = "CN=Quorate CA ";
    private const string FoundingName = "OU=founding ";
    private const int AuthorityYears = 30;
    private const int ServerYears = 2;
    private const int SerialBytes = 16;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    public static readonly TimeSpan ClockSkewMax = TimeSpan.FromDays(1);
    public static readonly TimeSpan RenewBefore = TimeSpan.FromDays(90);

    /// <summary>No certificate begins at the time of its issue, because a clock that is ahead would leave it invalid.</summary>
    private static readonly DateTimeOffset Epoch = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static (string Certificate, string Key) CreateAuthority(DateTimeOffset now)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new($"{AuthorityName}{RandomNumberGenerator.GetHexString(8)}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        using X509Certificate2 authority = request.CreateSelfSigned(Epoch, (now > Epoch ? now : Epoch).AddYears(AuthorityYears));
        return (authority.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>A server's certificate and its key in one PEM text.</summary>
    /// <remarks>A renewal keeps the previous key, so that a reader cannot combine the old certificate with a new key.</remarks>
    public static string Issue(ClusterRecord cluster, string server, DateTimeOffset now, string previous = "", params string[] aliases)
    {
        using X509Certificate2 authority = X509Certificate2.CreateFromPem(cluster.Authority, cluster.RequireSecrets().AuthorityKey);
        if (now - ClockSkewMax < authority.NotBefore || now.AddYears(ServerYears) > authority.NotAfter)
        {
            throw new SetupException($"cannot issue a certificate at {now:u}, outside the authority's validity. Check the clock");
        }

        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        foreach (string name in aliases.Prepend(server))
        {
            names.AddDnsName(name);
            if (IPAddress.TryParse(name, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
        }

        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        if (IsWhole(previous))
        {
            key.ImportFromPem(previous);
        }

        string founding = cluster.Founding == 0 ? "" : $", {FoundingName}{cluster.Founding}";
        CertificateRequest request = new($"CN={server}{founding}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new(ServerAuthentication), new(ClientAuthentication)], false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false));
        using X509Certificate2 issued =
            request.Create(authority, authority.NotBefore, now.AddYears(ServerYears), RandomNumberGenerator.GetBytes(SerialBytes));
        return $"{issued.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public static bool IsOfFounding(X509Certificate certificate, long founding) =>
        (certificate.Subject.Split(FoundingName) is [_, var rest] ? rest.Split(',')[0] : "0") == $"{founding}";

    /// <summary>A restore keeps the authority, which therefore vouches for the machines that are left over too.</summary>
    public static RemoteCertificateValidationCallback AcceptOnly(long founding) =>
        (_, certificate, _, errors) => errors == SslPolicyErrors.None && certificate is not null && IsOfFounding(certificate, founding);

    /// <summary>Accepts only that server's own certificate, and not those of its engines.</summary>
    public static RemoteCertificateValidationCallback AcceptOnly(long founding, string server) => (sender, certificate, chain, errors) =>
        AcceptOnly(founding)(sender, certificate, chain, errors) && certificate is X509Certificate2 shown
        && shown.MatchesHostname(server) && !CertificateHolders.All.Any(holder => shown.MatchesHostname(holder));

    /// <summary>True if the issuer calls itself the authority of a cluster, and is not a trusted one.</summary>
    public static bool IsForeign(X509Certificate? certificate, X509ChainPolicy? policy) =>
        certificate?.Issuer.StartsWith(AuthorityName, StringComparison.Ordinal) == true
        && policy?.CustomTrustStore.All(authority => authority.Subject != certificate.Issuer) == true;

    public static bool HasName(string pem, string name)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.MatchesHostname(name);
    }

    public static string Fingerprint(X509Certificate certificate) =>
        Base64Url.EncodeToString(certificate.GetCertHash(HashAlgorithmName.SHA256));

    /// <summary>True if the text has a certificate and its key.</summary>
    public static bool IsWhole(string pem)
    {
        try
        {
            X509Certificate2.CreateFromPem(pem, pem).Dispose();
            return true;
        }
        catch (Exception damage) when (damage is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    public static X509Certificate2 Own() => X509Certificate2.CreateFromPemFile(MachinePaths.CertificateFile);

    public static X509ChainPolicy TrustOnly(string authority) => HttpTransport.TrustOnly(authority);

    /// <summary>True for a certificate that expires soon, or that an earlier release issued while the clock was ahead.</summary>
    public static bool IsDue(string pem, DateTimeOffset now)
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.NotBefore > now || certificate.NotAfter - now < RenewBefore;
    }
}
