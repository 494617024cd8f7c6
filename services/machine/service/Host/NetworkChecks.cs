using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;

namespace Quorate.Machine.Service.Host;

/// <summary>Checks of names and ports. Each returns a problem or null.</summary>
internal static class NetworkChecks
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);

    /// <summary>A server's name must resolve, and only this machine's name may resolve to this machine.</summary>
    /// <remarks>Debian maps the host name to 127.0.1.1. That works, because servers listen on all addresses and advertise names.</remarks>
    public static async Task<string?> CheckNameAsync(string name, string self, bool isServer, CancellationToken cancellation)
    {
        try
        {
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(name, AddressFamily.InterNetwork, cancellation);
            return (IsSelf: name == self, Local: addresses.FirstOrDefault(IsLocal)) switch
            {
                (false, { } local) => $"{name} resolves to {local}, an address of {Environment.MachineName}. "
                    + $"If that machine is {name}, set it up with --node {name}; otherwise correct its /etc/hosts",
                (true, null) when isServer => $"{name} does not resolve to an address of this machine; correct --node or /etc/hosts",
                _ => null,
            };
        }
        catch (SocketException failure)
        {
            return isServer ? $"{name} has no IPv4 address ({failure.Message}); add it to /etc/hosts on every machine" : null;
        }
    }

    /// <summary>Connects to a port and, with <paramref name="isTls"/>, verifies its certificate against the system's authorities.</summary>
    public static async Task<string?> CheckPortAsync(string host, int port, bool isTls, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ConnectTimeout);
        try
        {
            using TcpClient client = new();
            await client.ConnectAsync(host, port, limit.Token);
            if (isTls)
            {
                await using SslStream stream = new(client.GetStream());
                await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = host }, limit.Token);
            }

            return null;
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            string reason = failure is OperationCanceledException ? "timed out" : failure.Message;
            return $"cannot connect to {host}:{port} ({reason}); check that server and the firewall";
        }
    }

    private static bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address)
        || IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Any(own => own.Address.Equals(address));
}
