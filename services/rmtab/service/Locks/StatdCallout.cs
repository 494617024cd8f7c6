using System.Net.Sockets;
using Quorate.Hosting.Timing;
using Quorate.Rmtab.Service.Keeping;

namespace Quorate.Rmtab.Service.Locks;

/// <summary>
/// Serves <c>agents/quorate/lib/statd-callout</c>. A connection is closed when the lock holders are saved on the exported file systems,
/// and only then does the kernel grant a client's first lock.
/// </summary>
internal sealed class StatdCallout(RmtabSettings settings, ExportKeeper exports, TimeProvider time, ILogger<StatdCallout> logger)
    : BackgroundService
{
    /// <summary>A file system that hangs must not refuse the locks on the others. Shorter than the callout's own limit.</summary>
    private static readonly TimeSpan SaveTimeMax = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly string _path = Path.Combine(Path.GetDirectoryName(settings.TableFile) ?? "/", "quorate-locks.socket");

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => new PeriodicLoop("The callout of statd", time, logger)
    {
        // The directory is missing until the NFS server is installed.
        IsOutage = static failure => failure is SocketException or IOException or UnauthorizedAccessException or ArgumentException,
        LogFailure = (log, cause) => log.CalloutNotServed(_path, cause),
    }.RunAsync(ServeAsync, stop => Task.Delay(RetryPause, time, stop), stoppingToken);

    private async Task ServeAsync(CancellationToken cancellation)
    {
        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        File.Delete(_path);
        listener.Bind(new UnixDomainSocketEndPoint(_path));

        // statd's user differs between systems. A caller sends nothing, and can only bring forward what the next poll does.
        File.SetUnixFileMode(_path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite);
        listener.Listen();
        while (true)
        {
            using Socket caller = await listener.AcceptAsync(cancellation);
            await exports.SaveLockHoldersAsync(SaveTimeMax, cancellation).WaitAsync(SaveTimeMax, time, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
