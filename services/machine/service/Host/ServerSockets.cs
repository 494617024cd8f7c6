using System.Net;
using System.Net.Sockets;

namespace Quorate.Machine.Service.Host;

/// <summary>Opens sockets on this server's address.</summary>
internal sealed class ServerSockets(string? address)
{
    private const int IpLevel = 0;
    private const int FreeBind = 15;

    /// <summary>Null if the server listens on all addresses.</summary>
    public IPAddress? Own { get; } = address is null ? null : IPAddress.Parse(address);

    private AddressFamily Family => Own?.AddressFamily ?? AddressFamily.InterNetwork;

    /// <summary>Also while the address is missing, as it can be without a carrier.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public TcpListener Listen(int port, IPAddress? instead = null)
    {
        TcpListener listener = Own is null ? TcpListener.Create(port) : new(instead ?? Own, port);
        listener.Server.SetRawSocketOption(IpLevel, FreeBind, BitConverter.GetBytes(1));
        listener.Start();
        return listener;
    }

    /// <summary>An unconnected socket for another server or for loopback.</summary>
    public Socket For(string host) =>
        new(IPAddress.TryParse(host, out IPAddress? literal) ? literal.AddressFamily : Family, SocketType.Stream, ProtocolType.Tcp)
        {
            NoDelay = true,
        };
}
