using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Quorate.Hosting;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_handshakes_share_a_certificate : IDisposable
{
    private const int Loads = 100;

    /// <summary>The usage as a server, and enough others that two threads decode them at the same time.</summary>
    private static readonly string[] Usages = [.. Enumerable.Range(1, 500).Select(number => $"1.3.6.1.5.5.7.3.{number}")];

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Its_first_readers_see_all_key_usages(bool isReloaded)
    {
        WriteCertificate();
        ReloadingCertificate running = new(_file);
        X509Certificate2[] certificates = [.. Enumerable.Range(1, Loads).Select(load =>
        {
            File.SetLastWriteTimeUtc(_file, DateTime.UnixEpoch.AddDays(load));
            return (isReloaded ? running : new(_file)).Current();
        })];
        X509EnhancedKeyUsageExtension[] extensions =
            [.. certificates.Select(certificate => certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single())];
        using Barrier together = new(2);

        await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => Task.Run(() => Assert.All(extensions, extension =>
        {
            together.SignalAndWait();
            Assert.Equal(Usages, extension.EnhancedKeyUsages.Cast<Oid>().Select(usage => usage.Value));
        }))));
    }

    private void WriteCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=alpha", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. Usages.Select(usage => new Oid(usage, null))], false));
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllLines(_file, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
    }
}
