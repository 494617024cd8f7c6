using System.Security.Cryptography.X509Certificates;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>
/// The problems of a server that only an operator can solve: disk space, its certificate, and engines that need a restart.
/// </summary>
internal sealed class MachineChecks(string node, EngineUnit[] engines, CancellationToken cancellation)
{
    public const long Megabyte = 1024 * 1024;

    /// <summary>A copy of the database needs about as much, with its write-ahead log.</summary>
    private const long DiskBytesLow = 512 * Megabyte;

    /// <summary>Engines are compared with their files in every tenth round, and in every round while one is outdated.</summary>
    private const int OutdatedRounds = 10;

    /// <summary>A day after the hourly renewal should have succeeded.</summary>
    private static readonly TimeSpan CertificateWarningBefore = CertificateRenewal.RenewBefore - TimeSpan.FromDays(1);

    private volatile ServerProblem? _certificate;
    private volatile ServerProblem? _restart;
    private int _round;

    /// <summary>The bytes that an engine's user can still write.</summary>
    public static long FreeBytes(EngineUnit engine) => FreeBytes(Path.GetDirectoryName(engine.Directory) ?? "/");

    public static ServerProblem? OfDisk(string node, string path, long free) => free >= DiskBytesLow ? null : new(
        "disk", ServerProblem.Warning, $"The disk of {node} is almost full: {free / Megabyte} MB are free in {path}",
        $"Free at least {DiskBytesLow / Megabyte} MB there");

    public static ServerProblem? OfCertificate(string node, DateTime expiry, DateTime now) =>
        expiry - now >= CertificateWarningBefore ? null : new(
            "certificate", ServerProblem.Warning,
            $"The certificate of {node} was not renewed, and {(expiry > now ? "expires" : "expired")} on {expiry:yyyy-MM-dd}",
            $"Run on {node}: quorate certificates renew. For the cause, see: journalctl -u quorate-refresh");

    public IEnumerable<ServerProblem> Problems()
    {
        (string path, long free) = Preflight.StateDirectories.Select(path => (path, Free: FreeBytes(path))).MinBy(disk => disk.Free);
        return new[] { OfDisk(node, path, free), _certificate, _restart }.OfType<ServerProblem>();
    }

    /// <param name="isEngineDown">A server's address may have changed.</param>
    public async Task CheckAsync(bool isEngineDown)
    {
        using (X509Certificate2 certificate = MachineStore.Certificate())
        {
            _certificate = OfCertificate(node, certificate.NotAfter.ToUniversalTime(), DateTime.UtcNow);
        }

        if (_round++ % OutdatedRounds == 0 || _restart is not null)
        {
            bool[] isOutdated = await Task.WhenAll(engines.Select(engine => engine.IsOutdatedAsync(cancellation)));
            string names = string.Join(", ", engines.Where((_, index) => isOutdated[index]).Select(engine => engine.Title));
            _restart = names.Length == 0 ? null : new(
                "restart", ServerProblem.Note, $"An update takes effect on {node} only after a restart of {names}",
                $"Run on {node}: quorate node refresh --restart");
        }

        if (isEngineDown)
        {
            await HostsFile.RefreshAsync(MachineStore.Cluster(), cancellation);
        }
    }

    private static long FreeBytes(string path) => Directory.Exists(path) ? new DriveInfo(path).AvailableFreeSpace : long.MaxValue;
}
