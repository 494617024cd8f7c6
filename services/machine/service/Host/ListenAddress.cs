using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Quorate.Machine.Service.Host;

/// <summary>Keeps a server or witness that was given no address on the one at which its peers reach it.</summary>
/// <remarks>The processes read the address at their start. The setup port stays on all addresses, and so notices a change.</remarks>
internal static class ListenAddress
{
    private const string ArrivalsDirectory = $"{MachinePaths.SetupDirectory}/arrivals";

    private static readonly TimeSpan LookupTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Records where a member's request has arrived, and refuses a joining machine that could reach no other port.</summary>
    public static SetupResponse Note(SetupRequest request, SetupResponse response, IPAddress local, LocalMachine machine)
    {
        IPAddress arrival = local.IsIPv4MappedToIPv6 ? local.MapToIPv4() : local;
        if (request.Action is not (SetupRequest.Fetch or SetupRequest.Check) || arrival.AddressFamily != AddressFamily.InterNetwork
            || machine.State is not { FollowsPeers: true } state)
        {
            return response;
        }

        if (request.Action == SetupRequest.Check && state.Address is { } own && own != $"{arrival}")
        {
            throw new SetupException($"{request.Node} reaches this server at {arrival}, but it listens only on {own}. Let {state.Node} "
                + $"resolve to that address, or run on {state.Node} and then reboot it: quorate node refresh --all-addresses");
        }

        try
        {
            if (response.Facts is { KnowsSender: true } && machine.Host.Read(FileOf(request.Node)) != $"{arrival}")
            {
                machine.Host.Write(new(FileOf(request.Node), $"{arrival}"));
            }
        }
        catch (IOException failure)
        {
            // A server with a full disk must still respond.
            machine.Host.Log(LogEvent.Warning, failure.Message);
        }

        return response;
    }

    public static async Task ReviewAsync(LocalMachine machine)
    {
        (ClusterRecord cluster, MachineState state) = (machine.Cluster, machine.State);
        if (!state.FollowsPeers || !cluster.RunsReplica(state.Node))
        {
            return;
        }

        IPAddress[] named = await NetworkChecks.LookUpAsync(state.Node, machine.Cancellation);
        AddressEvidence evidence = new(
            LocalAddresses(), [.. Usable(named).Except(HostsFile.Redirections(machine))],
            [
                .. cluster.Members.Where(member => member.Name != state.Node)
                    .Select(member => machine.Host.Read(FileOf(member.Name)) is [_, ..] arrival ? arrival : null),
            ]);
        string? address =
            (evidence.MayPresume(state) ? evidence with { Expected = await FindExpectedAsync(machine) } : evidence).Choose(state);
        if (address is not null)
        {
            await HostsFile.RedirectAsync(address, machine);
            bool resolves = await NetworkChecks.CheckBindingAsync(state.Node, IPAddress.Parse(address), machine.Cancellation) is null;
            address = resolves ? address : null;
        }

        await (address == state.Address ? Task.CompletedTask : UseAsync(address, machine));
    }

    /// <summary>Before the other units start. DHCP or an operator may have changed the address, or it may come late.</summary>
    public static async Task CheckAtBootAsync(LocalMachine machine)
    {
        string[] local = LocalAddresses();
        if (machine.State is { IsAddressFound: true, Address: { } address } && !local.Contains(address))
        {
            await UseAsync(null, machine);
        }

        await (HostsFile.Redirections(machine).Except(local).Any() ? HostsFile.ReleaseAsync(machine) : Task.CompletedTask);
    }

    private static async Task UseAsync(string? address, LocalMachine machine)
    {
        await machine.Store.UpdateAsync(() =>
        {
            if (machine.State is { FollowsPeers: true } state)
            {
                machine.Store.Save(state with { Address = address, IsAddressFound = address is not null });
            }

            return Task.FromResult(machine.Cluster);
        });
        machine.Host.Log(LogEvent.Progress, $"  from their next start, the engines and replicas listen on {address ?? "all addresses"}");
    }

    private static async Task<string[]> FindExpectedAsync(LocalMachine machine)
    {
        (ClusterRecord cluster, string node) = (machine.Cluster, machine.Node);
        Task<IPAddress[]> inDns = NetworkChecks.LookUpAsync(node, machine.Cancellation, "--service=dns");
        IPAddress?[] sources = await Task.WhenAll(
            cluster.Servers.Except(cluster.Vacancies).Union(cluster.PlannedNodes).Except([node])
                .Select(peer => machine.WithinAsync(LookupTimeMax, limit => FindSourceAsync(peer, limit)).OrNullAsync()));
        return Usable([.. await inDns, .. sources.OfType<IPAddress>()]);
    }

    /// <summary>Connecting a datagram socket selects the route and sends nothing.</summary>
    private static async Task<IPAddress> FindSourceAsync(string peer, CancellationToken cancellation)
    {
        IPAddress[] addresses = await Dns.GetHostAddressesAsync(peer, AddressFamily.InterNetwork, cancellation);
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        await socket.ConnectAsync(addresses.FirstOrDefault(IPAddress.Loopback), Ports.Setup, cancellation);
        return (socket.LocalEndPoint as IPEndPoint)?.Address ?? IPAddress.Loopback;
    }

    private static string[] LocalAddresses() =>
        Usable(IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Select(own => own.Address));

    private static string[] Usable(IEnumerable<IPAddress> addresses) =>
    [
        .. addresses.Where(each => each.AddressFamily == AddressFamily.InterNetwork && !IPAddress.IsLoopback(each))
            .Select(each => $"{each}").Distinct(),
    ];

    private static string FileOf(string member) => $"{ArrivalsDirectory}/{member}";
}
