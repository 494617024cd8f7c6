using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Quorate.Contracts.V1;

namespace Quorate.Hosting.Access;

/// <summary>Opens a new connection to each port that this machine needs. A firewall can refuse those and keep the existing ones.</summary>
internal static class ConnectionCheck
{
    /// <summary>Written by <c>init</c> and <c>join</c>. A line has this machine, another, a port, and "closed" if it may be.</summary>
    public const string ListFile = "/etc/quorate/connections";

    /// <summary>Where the quorum replica of a witness serves its result, because it has no executor.</summary>
    public const string Route = "/connections";

    /// <summary>Allows for two lost packets.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(4);

    private const int TcpQuickAck = 12;

    /// <summary>The connections that fail; none without the file.</summary>
    public static async Task<BlockedConnection[]> RunAsync(string file, CancellationToken cancellation)
    {
        string[] lines = File.Exists(file) ? await File.ReadAllLinesAsync(file, cancellation) : [];
        return [.. (await Task.WhenAll(lines.Select(line => TryAsync(line.Split(' '), cancellation)))).OfType<BlockedConnection>()];
    }

    private static async Task<BlockedConnection?> TryAsync(string[] fields, CancellationToken cancellation)
    {
        if (fields is not [not ['#', ..] and var from, var to, var number, .. var rest]
            || !ushort.TryParse(number, CultureInfo.InvariantCulture, out ushort port))
        {
            return null;
        }

        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeMax);
        try
        {
            await ConnectAsync(await Dns.GetHostAddressesAsync(to, limit.Token), port, limit.Token);
            return null;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return failure is SocketException { SocketErrorCode: SocketError.ConnectionRefused } && rest is ["closed"] ? null
                : new() { From = from, To = to, Port = port, Reason = failure is SocketException ? failure.Message : "timed out" };
        }
    }

    /// <summary>Resets the connection instead of completing the handshake, so that the server neither accepts nor logs it.</summary>
    private static async Task ConnectAsync(IPAddress[] addresses, int port, CancellationToken cancellation)
    {
        try
        {
            IPAddress address = addresses.FirstOrDefault() ?? throw new SocketException((int)SocketError.HostNotFound);
            using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { LingerState = new(true, 0) };
            socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpQuickAck, BitConverter.GetBytes(0));
            await socket.ConnectAsync(address, port, cancellation);
        }
        catch (SocketException) when (addresses.Length > 1)
        {
            await ConnectAsync(addresses[1..], port, cancellation);
        }
    }
}
