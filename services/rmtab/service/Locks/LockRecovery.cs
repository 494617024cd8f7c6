using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Files;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Rmtab.Service.Locks;

/// <summary>
/// Lets locks of NFS clients move with their file system, for services with <c>nfslock</c>: released where it leaves, reclaimed by the clients where it
/// arrives. For versions 2 and 3 of NFS; clients of version 4 look after theirs by themselves.
/// </summary>
/// <remarks>Source: rgmanager.md 7.5 (clunfsops) and 7.6 (svclib_nfslock); environment.md 4b. Nothing is thrown: what fails is in the result.</remarks>
internal sealed class LockRecovery(LockSettings settings)
{
    private const string Unlocking = "unlock_filesystem";
    private const string Notifying = "sm-notify";
    private const string NotReclaimed = "clients do not reclaim their locks";

    private readonly Lock _writing = new();

    /// <summary>Of those whose clients are to be told: exports of one service share its addresses, and a directory for each.</summary>
    private SemaphoreSlim Turn { get; } = new(1, 1);

    /// <summary>Which file system a directory is in: the kernel releases the locks of a whole one. Null where that cannot be found out.</summary>
    public static ulong? FileSystemOf(string directory)
    {
        try
        {
            return FileStatus.Of(directory)?.Device;
        }
        catch (IOException)
        {
            // Whoever looks at the directory next complains.
            return null;
        }
    }

    /// <summary>Begins the list of lock holders of a file system that has come here.</summary>
    public TravellingLocks Begin(string mountPoint) => new(mountPoint, OpenSystem);

    /// <summary>Before the unmount: makes the kernel give up the locks it holds in a file system, which else stays busy.</summary>
    public ImmutableArray<RaisedMessage> Release(string mountPoint)
    {
        try
        {
            // Not created where it is missing. The kernel takes one line.
            using FileStream file = new(settings.UnlockFile, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            file.Write(Encoding.UTF8.GetBytes($"{Escaped(mountPoint)}\n"));
            return [];
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            return [Failed(Unlocking, SystemError.TextOf(failure)), new RaisedMessage(CatalogueMessage.NfsFailoverUnsupported, [])];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [Failed(Unlocking, SystemError.TextOf(failure))];
        }
    }

    /// <summary>After the addresses of the service came up: lets the clients that held locks with the previous owner reclaim them here.</summary>
    /// <param name="notice">Who has to hear of it.</param>
    /// <param name="addresses">By which the clients know their server. Each needs a host name, which <c>sm-notify</c> tells them.</param>
    /// <param name="cancellation">Ends the waiting for <c>sm-notify</c>, and the program that is waited for.</param>
    public async Task<ImmutableArray<RaisedMessage>> NotifyAsync(LockNotice notice, ImmutableArray<IPAddress> addresses, CancellationToken cancellation)
    {
        if (notice.Hosts.IsEmpty)
        {
            return [];
        }

        if (addresses.IsEmpty)
        {
            return [Failed(Notifying, $"the service has no address to send notifications from; {NotReclaimed}")];
        }

        await Turn.WaitAsync(cancellation);
        try
        {
            ImmutableArray<RaisedMessage> problems = [];
            foreach (IPAddress address in addresses)
            {
                // Each time: the one before may have taken seconds.
                if (IsGraceOver())
                {
                    return [.. problems, Failed(Notifying, $"the NFS server of this node is past its grace period and refuses reclaims; {NotReclaimed}")];
                }

                // A directory for each address: sm-notify empties it, and may go on for minutes.
                string place = Path.Combine(settings.StateDirectory, "takeover", address.ToString());
                ImmutableArray<RaisedMessage> unprepared = Try("list of lock holders", () => Prepare(place, notice));
                problems = [.. problems, .. unprepared.IsEmpty ? await NotifyAsync(address, place, cancellation) : unprepared];
            }

            return problems;
        }
        finally
        {
            Turn.Release();
        }
    }

    /// <summary>Does something with the lists of lock holders.</summary>
    internal static ImmutableArray<RaisedMessage> Try(string operation, Action work)
    {
        try
        {
            work();
            return [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [Failed(operation, $"{SystemError.TextOf(failure)}; {NotReclaimed}")];
        }
    }

    private static RaisedMessage Failed(string operation, string error) => new(CatalogueMessage.NfsSyscallFailed, [operation, error]);

    /// <summary>
    /// Whether the kernel refuses reclaims by now: clients that are told all the same give up locks which they had until then. It takes reclaims while any part
    /// of its server is in its grace period. Where a file is missing that is not known, since another server may be at work.
    /// </summary>
    private bool IsGraceOver()
    {
        try
        {
            return File.ReadAllText(settings.LockdGraceFile).StartsWith('Y') && File.ReadAllText(settings.NfsdGraceFile).StartsWith('Y');
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private StatdDirectory OpenSystem() => StatdDirectory.OfSystem(settings.StateDirectory, _writing);

    private void Prepare(string place, LockNotice notice)
    {
        StatdDirectory system = OpenSystem();
        StatdDirectory list = StatdDirectory.At(place, new Lock());
        list.Create();
        list.BelongToOwnerOf(system);
        list.Adopt(system, notice.Hosts);
        list.RaiseNumber(notice.StateNumber);
    }

    private async Task<ImmutableArray<RaisedMessage>> NotifyAsync(IPAddress address, string directory, CancellationToken cancellation)
    {
        string operation = $"{Notifying} {address}";
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(settings.NotifyTimeMax);
        // -f: though it ran since the machine started. -n: the state number is ours to choose.
        ProcessStartInfo start = new(settings.NotifyProgram, ["-f", "-n", "-v", $"{address}", "-P", directory]) { RedirectStandardError = true };
        try
        {
            using Process program = Process.Start(start)!; // null only where a document opens in a program that runs already
            Task<string> complaint = program.StandardError.ReadToEndAsync(cancellation);
            try
            {
                await program.WaitForExitAsync(limit.Token);
                return program.ExitCode == 0 ? [] : [Failed(operation, $"exit status {program.ExitCode}{Reason(await complaint.WaitAsync(limit.Token))}; {NotReclaimed}")];
            }
            catch (OperationCanceledException)
            {
                program.Kill(entireProcessTree: true);
                return [Failed(operation, string.Create(CultureInfo.InvariantCulture,
                    $"timed out after {settings.NotifyTimeMax.TotalSeconds} s; {NotReclaimed}"))];
            }
        }
        catch (Win32Exception failure)
        {
            return [Failed(operation, $"{Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode)}; {NotReclaimed}")];
        }
    }

    /// <summary>Most of its complaints are in the system's log, and none on its standard error.</summary>
    private static string Reason(string complaint) =>
        complaint.Trim() is { Length: > 0 } said ? $": {said.ReplaceLineEndings(", ")}" : ", possibly because the address has no host name";

    /// <summary>With blanks and the like as mount tables write them, <c>\040</c>, which is how the kernel reads a path here.</summary>
    private static string Escaped(string path) =>
        path.Replace("\\", "\\134", StringComparison.Ordinal).Replace(" ", "\\040", StringComparison.Ordinal)
            .Replace("\t", "\\011", StringComparison.Ordinal).Replace("\n", "\\012", StringComparison.Ordinal);
}
