using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines;

namespace Quorate.Machine.Service.Repair;

/// <summary>
/// The problems of a server that only an operator can solve: its disk, its certificate, and engines that are untested or outdated.
/// </summary>
internal sealed class MachineChecks(EngineUnit[] engines, LocalMachine machine)
{
    /// <summary>A copy of the database needs about as much, with its write-ahead log.</summary>
    private const long DiskBytesLow = 512 * EngineUnit.Megabyte;

    /// <summary>Engines are compared with their files in every tenth round, and in every round while one is outdated.</summary>
    private const int OutdatedRounds = 10;

    /// <summary>About an hour. The first check is in the second round, so that it does not slow down a boot.</summary>
    private const int VersionRounds = 120;

    /// <summary>A day after the hourly renewal should have succeeded.</summary>
    private static readonly TimeSpan CertificateWarningBefore = Certificates.RenewBefore - TimeSpan.FromDays(1);

    private volatile ServerProblem? _certificate;
    private volatile ServerProblem? _restart;
    private volatile ServerProblem[] _versions = [];
    private int _round;

    public IEnumerable<ServerProblem> Problems()
    {
        (string path, long free) =
            MachinePaths.StateDirectories.Select(path => (path, Free: machine.Host.FreeBytes(path))).MinBy(disk => disk.Free);
        return new[] { OfDisk(machine.Node, path, free), _certificate, _restart, OfGrant() }.OfType<ServerProblem>().Concat(_versions);
    }

    /// <param name="isEngineDown">A server's address may have changed.</param>
    public async Task CheckAsync(bool isEngineDown)
    {
        using (X509Certificate2 certificate = Certificates.Own())
        {
            _certificate = certificate.NotBefore > DateTime.Now
                ? new("certificate", ServerProblem.Warning, $"The certificate of {machine.Node} is not valid yet",
                    $"Correct the clock of {machine.Node}, and run there: quorate node refresh")
                : OfCertificate(machine.Node, certificate.NotAfter.ToUniversalTime(), DateTime.UtcNow);
        }

        int round = _round++;
        if (round % OutdatedRounds == 0 || _restart is not null)
        {
            bool[] isOutdated = await Task.WhenAll(engines.Select(engine => engine.IsOutdatedAsync(machine)));
            string names = string.Join(", ", engines.Where((_, index) => isOutdated[index]).Select(engine => engine.Title));
            _restart = names.Length == 0 ? null : new(
                "restart", ServerProblem.Note, $"An update takes effect on {machine.Node} only after a restart of {names}",
                $"Run on {machine.Node}: quorate node refresh --restart");
        }

        if (isEngineDown)
        {
            await HostsFile.RefreshAsync(machine.Cluster, machine);
        }

        if (round % VersionRounds == 1)
        {
            _versions = await EngineVersions.CheckAsync(machine.Layout.Role, machine);
        }
    }

    public static ServerProblem? OfDisk(string node, string path, long free) => free >= DiskBytesLow ? null : new(
        "disk", ServerProblem.Warning, $"The disk of {node} is almost full: {free / EngineUnit.Megabyte} MB are free in {path}",
        $"Free at least {DiskBytesLow / EngineUnit.Megabyte} MB there");

    public static ServerProblem? OfCertificate(string node, DateTime expiry, DateTime now) =>
        expiry - now >= CertificateWarningBefore ? null : new(
            "certificate", ServerProblem.Warning,
            $"The certificate of {node} was not renewed, and {(expiry > now ? "expires" : "expired")} on {expiry:yyyy-MM-dd}",
            $"Run on {node}: quorate certificates renew. For the cause, see: journalctl -u quorate-refresh");

    private ServerProblem? OfGrant() => !engines.Contains(EngineUnit.Database) || !EngineAccounts.IsGranted(machine.Host.Read) ? null : new(
        "access", ServerProblem.Warning,
        $"The system user postgres on {machine.Node} can change the cluster database, and so run programs as root",
        $"Let your backups connect as root (see upgrading.md), and run on {machine.Node}: quorate database revoke");
}
