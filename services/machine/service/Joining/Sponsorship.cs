using System.Net;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Joining;

/// <summary>A server's part in the join of another machine.</summary>
internal sealed class Sponsorship(LocalMachine machine)
{
    /// <summary>Returns the role that the machine would get.</summary>
    public async Task<SetupResponse> OfferAsync(SetupRequest request)
    {
        ClusterRecord cluster = machine.Cluster;
        string[] names = [.. cluster.PlannedNodes, .. request.Replaces ? cluster.Members.Select(member => member.Name) : []];
        request = request with { Node = MachineNames.MatchHost(names, request.Node) };
        MachineRole role = MachineRole.Of(Admit(cluster, request), request.Node);
        if (IsReplacement(cluster, request))
        {
            await new Replacement(request.Node, machine).CheckAsync();
            await HostsFile.RefreshAsync(cluster, machine);
        }

        SetupException.ThrowIfAny(role.IsServer || role.IsWitness ? [await CheckNameAsync(role, request)] : []);
        return new() { Role = role, Time = machine.Host.Time.GetUtcNow() };
    }

    public async Task<SetupResponse> AdmitAsync(SetupRequest request)
    {
        ClusterRecord cluster = machine.Cluster;
        int lease = (int)MachineFiles.Lease(machine.Host.Read).TotalMilliseconds;
        await RequireWholePairAsync(cluster, Admit(cluster, request));
        if (IsReplacement(cluster, request))
        {
            await new Replacement(request.Node, machine).CheckAsync();
            await new NodeRemoval(request.Node, machine).ForgetEnginesAsync();
        }

        cluster = await machine.Peers.ChangeAsync(newest => Admit(newest, request) with { LeaseMilliseconds = lease }, request.Node);
        await BrokerUsers.ImportAsync(cluster, machine);
        return new() { Cluster = cluster.CopyFor(request.Node) };
    }

    public async Task<string?> CheckNameAsync(MachineRole role, SetupRequest request) =>
        await NetworkChecks.CheckNameAsync(role.Node, machine.Node, isServer: true, machine.Cancellation, role.IsIpv6)
        ?? (IPAddress.TryParse(request.Address, out IPAddress? address) && request.Address.Contains(':') == role.IsIpv6
            ? await NetworkChecks.CheckBindingAsync(role.Node, address, machine.Cancellation) : null);

    private static bool IsReplacement(ClusterRecord cluster, SetupRequest request) =>
        request.Replaces && cluster.Find(request.Node) is { } member && !Secrets.AreEqual(member.Secret, request.Secret);

    private ClusterRecord Admit(ClusterRecord cluster, SetupRequest request)
    {
        string self = machine.Node;
        if (request.Replaces && cluster.Find(request.Node) is not null)
        {
            return request.Kind != JoinKind.Witness || cluster.Witness == request.Node ? cluster.Replace(request.Node, request.Secret, self)
                : throw new SetupException($"{request.Node} is not the witness; omit --witness");
        }

        // After a restore, the nodes of the backup are planned but are no members.
        SetupException.ThrowIfAny(
        [
            request is { Replaces: true, Kind: not JoinKind.Witness } && !cluster.PlannedNodes.Contains(request.Node)
                ? $"there is no machine {request.Node} to replace; give its name with --node, or omit --replace" : null,
        ]);
        return request.Kind == JoinKind.Server ? cluster.Promote(request.Node, request.Secret, self)
            : cluster.Admit(request.Node, request.Secret, self, isWitness: request.Kind == JoinKind.Witness);
    }

    /// <summary>A third etcd member must not be added while one server could still continue alone.</summary>
    private async Task RequireWholePairAsync(ClusterRecord before, ClusterRecord after)
    {
        string[] voters = before.IsPairWithoutWitness && !after.IsPairWithoutWitness && before.JoinedServers() is [_, _] both ? both : [];
        if ((await Task.WhenAll(voters.Select(server => new EtcdCluster(server, machine).WorksAsync()))).Contains(false))
        {
            throw new SetupException("both servers must be up and in sync; see quorate status") { IsTransient = true };
        }
    }
}
