using System.Net;
using System.Net.Sockets;

namespace Quorate.Tests.Integration.Engines;

/// <summary>Ports for servers that a test starts later, or stops and starts again.</summary>
/// <remarks>
/// Binding port 0 is not enough: the kernel may return the same port twice, or give it to a connection while the server is down. These
/// ports lie between the range of <c>free_ports</c> in scripts/processes.sh and the ephemeral range, and are handed out in turn.
/// </remarks>
internal static class FreePort
{
    private const int First = 30_000;
    private const int Count = 2_768;

    private static int _turn = Random.Shared.Next(Count);

    public static int Find()
    {
        for (int attempt = 0; attempt < Count; attempt++)
        {
            int port = First + (Interlocked.Increment(ref _turn) % Count);
            if (IsFree(port))
            {
                return port;
            }
        }
        throw new InvalidOperationException($"no free port from {First} to {First + Count - 1}");
    }

    private static bool IsFree(int port)
    {
        using TcpListener listener = new(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
