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
    private X509Certificate2 _current = X509Certificate2.CreateFromPemFile(path);

    public X509Certificate2 Current()
    {
        lock (_gate)
        {
            try
            {
                if (File.GetLastWriteTimeUtc(path) is var writtenAt && writtenAt != _writtenAt)
                {
                    _writtenAt = writtenAt;
                    _current = X509Certificate2.CreateFromPemFile(path);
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
}
