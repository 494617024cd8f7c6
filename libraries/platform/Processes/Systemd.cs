using System.Net.Sockets;
using System.Text;

namespace Quorate.Hosting.Processes;

/// <summary>The service protocols of sd_notify(3) and systemd.exec(5). The guard uses them too, and has no generic host.</summary>
public static class Systemd
{
    /// <summary>The variable that names the notification socket. Child processes must not inherit it.</summary>
    public const string NotifyVariable = "NOTIFY_SOCKET";

    private const int SendTimeoutMilliseconds = 5_000;

    /// <summary>True if standard error goes to the journal, which takes a line's priority from a prefix such as <c>&lt;3&gt;</c>.</summary>
    public static bool LogsToJournal() =>
        Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is [_, var inode]
        && new FileInfo("/proc/self/fd/2").LinkTarget == $"socket:[{inode}]";

    /// <summary>Reports that startup is complete. Does nothing outside a unit of <c>Type=notify</c>.</summary>
    /// <param name="report">Receives a message if the notification fails.</param>
    public static void NotifyReady(Action<string> report)
    {
        string? path = Environment.GetEnvironmentVariable(NotifyVariable);
        if (TryNotify(path, "READY=1") is { } failure)
        {
            report($"cannot notify systemd through {path}, so the unit's start will time out: {failure}");
        }
    }

    /// <summary>Returns the reason for a failure, or null.</summary>
    internal static string? TryNotify(string? path, string state)
    {
        if (path is not { Length: > 1 })
        {
            return null;
        }

        try
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            socket.SendTimeout = SendTimeoutMilliseconds;
            socket.SendTo(Encoding.ASCII.GetBytes(state), new UnixDomainSocketEndPoint(path[0] == '@' ? $"\0{path[1..]}" : path));
            return null;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            return failure.Message;
        }
    }
}
