using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Hosting.Processes;

namespace Quorate.Hosting;

/// <summary>The HTTPS certificate of <c>Quorate:CertificateFile</c>. Restarting a lone quorum replica would end leases.</summary>
internal sealed class ReloadingCertificate(string path)
{
    private const string Category = "Quorate.Hosting.ReloadingCertificate";

    private readonly Lock _gate = new();
    private DateTime _writtenAt = File.GetLastWriteTimeUtc(path);
    private X509Certificate2 _current = Load(path);

    public X509Certificate2 Current()
    {
        lock (_gate)
        {
            try
            {
                if (File.GetLastWriteTimeUtc(path) is var writtenAt && writtenAt != _writtenAt)
                {
                    _writtenAt = writtenAt;
                    _current = Load(path);
                }
            }
            catch (Exception failure)
                when (failure is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
            {
                string text = $"Cannot reload {path}; the previous certificate remains in use: {failure.Message}";
                Console.Error.WriteLine(LogLayout.Format("fail", Category, Log.CertificateNotReloadedId, text, Systemd.LogsToJournal()));
            }

            return _current;
        }
    }

    /// <summary>
    /// Kestrel reads the key usages in every handshake, and .NET 10 decodes them on first use without a lock. Two simultaneous first
    /// handshakes could lose the usage as a server, and all later ones would then fail.
    /// </summary>
    private static X509Certificate2 Load(string path)
    {
        X509Certificate2 certificate = X509Certificate2.CreateFromPemFile(path);
        foreach (X509EnhancedKeyUsageExtension extension in certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>())
        {
            _ = extension.EnhancedKeyUsages;
        }

        return certificate;
    }
}
