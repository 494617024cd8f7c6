using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using Quorate.Hosting.Access;

namespace Quorate.Machine.Service.Host;

/// <summary>Checks of names and ports. Each returns a problem or null.</summary>
internal static class NetworkChecks
{
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(15);

    /// <summary>A server's name must resolve, and only this machine's name may resolve to this machine.</summary>
    /// <remarks>Debian maps the host name to 127.0.1.1, which <see cref="ListenAddress"/> corrects.</remarks>
    public static async Task<string?> CheckNameAsync(
        string name, string self, bool isServer, CancellationToken cancellation, bool isIpv6 = false)
    {
        try
        {
            IPAddress[] addresses =
                await Dns.GetHostAddressesAsync(name, isIpv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork, cancellation);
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
            return !isServer ? null
                : $"{name} has no {(isIpv6 ? "IPv6" : "IPv4")} address ({failure.Message}); add it to /etc/hosts on every machine"
                    + (isIpv6 ? "" : ", or create the cluster with an IPv6 --address");
        }
    }

    /// <summary>Connects to a port and, with <paramref name="isTls"/>, verifies its certificate against the system's authorities.</summary>
    public static async Task<string?> CheckPortAsync(
        string host, int port, bool isTls, CancellationToken cancellation, bool mayBeClosed = false)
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
                await stream.AuthenticateAsClientAsync(Outbound.WithoutDownloads(new() { TargetHost = host }), limit.Token);
            }

            return null;
        }
        catch (SocketException refusal) when (mayBeClosed && refusal.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return null;
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            string reason = failure is OperationCanceledException ? "timed out" : failure.GetBaseException().Message;
            return $"cannot connect to {host}:{port} ({reason}); check that server and the firewall";
        }
    }

    /// <summary>Checks the <c>--address</c> of this machine.</summary>
    public static async Task<string?> CheckOwnAddressAsync(MachineRole role, IPAddress? address, CancellationToken cancellation) =>
        !role.IsServer && !role.IsWitness ? null
        : role.IsIpv6 != (address?.AddressFamily == AddressFamily.InterNetworkV6)
            ? role.IsIpv6
            ? "the cluster uses IPv6; give this machine's IPv6 address with --address" : $"the cluster uses IPv4, but {address} is IPv6"
        : address is null ? null
        : CheckLocal(address) ?? await CheckBindingAsync(role.Node, address, cancellation);

    public static string? CheckLocal(IPAddress? address) =>
        address is null || IsLocal(address) ? null : $"{address} is not an address of this machine; see ip address";

    /// <summary>Clients connect by name, so the name of a server that listens on one address must resolve to no other.</summary>
    public static async Task<string?> CheckBindingAsync(string name, IPAddress address, CancellationToken cancellation)
    {
        IPAddress[] found = await LookUpAsync(name, cancellation);
        string text = found.Length == 0 ? "nothing" : string.Join<IPAddress>(", ", found);
        return found.Where(each => each.AddressFamily == address.AddressFamily).Distinct().SequenceEqual([address]) ? null
            : $"on {Environment.MachineName}, {name} resolves to {text}; "
                + $"make '{address} {name}' its only line in /etc/hosts, or use a node name that resolves to that address";
    }

    /// <summary>For this machine's own name, .NET would add the addresses of all interfaces.</summary>
    public static async Task<IPAddress[]> LookUpAsync(string name, CancellationToken cancellation, params string[] options) =>
    [
        .. (await SystemProgram.RunAsync(["getent", .. options, "ahosts", name], cancellation, ConnectTimeout).OrNullAsync() ?? "")
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => IPAddress.Parse(line.Split(' ')[0])).Distinct(),
    ];

    private static bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address)
        || IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Any(own => own.Address.Equals(address));
}
