using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Quorate.Hosting;

/// <summary>The HTTPS certificate of <c>Quorate:CertificateFile</c>. Restarting a lone quorum replica would end leases.</summary>
internal sealed class ReloadingCertificate(string path)
{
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
                Console.Error.WriteLine($"Cannot reload {path}; the previous certificate remains in use: {failure.Message}");
            }

            return _current;
        }
    }
}
