using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Quorate.Hosting.Access;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Joining;

/// <summary>The first step of init and join: checks this machine, and gives it its copy of the cluster record.</summary>
internal static class Enrollment
{
    public static JoinToken IssueToken(int seconds, LocalMachine machine)
    {
        Secrets secrets = machine.Cluster.RequireSecrets();
        machine.Store.RequireNoExclusion();
        MachineState state = machine.State;
        using X509Certificate2 certificate = Certificates.Own();
        SetupException.ThrowIfAny([machine.Cluster.IsServer(state.Node) ? null : "a witness issues no tokens; run this on a server"]);
        return state.IsComplete
            ? JoinToken.Issue(secrets, state.Node, Certificates.Fingerprint(certificate), machine.Host.Time.GetUtcNow().AddSeconds(seconds))
            : throw new SetupException("the setup of this machine is incomplete; repeat quorate init or quorate join first");
    }

    public static MachineRole ResumeInit(ClusterRecord cluster, string? digest, LocalMachine machine)
    {
        MachineState state = machine.State;
        return cluster.Get(state.Node).Sponsor is null && (digest is null || digest == state.OptionsDigest)
            ? MachineRole.Of(cluster, state.Node)
            : throw new SetupException($"this machine belongs to cluster {cluster.Name}, set up by a different command. "
                + $"Repeat that command, or start over with: quorate node remove {state.Node}");
    }

    public static async Task<MachineRole> InitAsync(
        ClusterRecord cluster, string configuration, string? digest, IPAddress? address, SetupSteps steps, LocalMachine machine)
    {
        cluster = cluster with { IsIpv6 = address?.AddressFamily == AddressFamily.InterNetworkV6 };
        Member self = cluster.Members[0];
        Secrets secrets = cluster.RequireSecrets();
        MachineRole role = MachineRole.Of(cluster, self.Name);
        SetupException.ThrowIfAny(
        [
            .. await Preflight.FindMembersAsync(cluster, cluster.PlannedNodes.Except([self.Name]), machine),
            .. await Preflight.CheckAsync(role, address, machine),
            secrets.Database is null ? null
                : await ExistingEngines.CheckDatabaseAsync(secrets.Database, cluster.Servers.Count, machine),
            cluster.Broker is null ? null : await ExistingEngines.CheckBrokerAsync(
                cluster.Broker, BrokerAccounts.VirtualHost(cluster), secrets.Management, machine.Cancellation),
        ]);
        if (role.RunsDatabase)
        {
            cluster = cluster with { PostgresVersion = (await DatabasePrograms.FindAsync(null, machine))?.Version };
        }

        await steps.RunAsync($"create cluster {cluster.Name} with the control plane on {string.Join(", ", cluster.Servers)}", async () =>
        {
            machine.Store.Save(
                machine.Store.NewState(self.Name, self.Secret) with { OptionsDigest = digest, Address = address?.ToString() });
            await machine.Store.WriteClusterConfAsync(configuration);
            await machine.Store.UpdateAsync(() => Task.FromResult(cluster));
        });
        return role;
    }

    /// <summary>An admitted machine has its own credentials, so the token may have expired.</summary>
    public static async Task<MachineRole> ResumeJoinAsync(
        ClusterRecord cluster, JoinToken token, string? node, JoinKind kind, LocalMachine machine)
    {
        machine.Store.RequireNoExclusion();
        string self = machine.Node;
        bool isSameJoin = cluster.IsServer(token.Server) && cluster.Get(self).Sponsor is not null
            && MachineNames.MatchHost([self], node ?? self) == self
            && ((kind == JoinKind.Witness) == (cluster.Witness == self) || cluster.Get(self).IsReplacement)
            && (await machine.Peers.SendAsync(token.Server, SetupRequest.Fetch)).Cluster is not null;
        return isSameJoin ? MachineRole.Of(cluster, self) : throw new SetupException(
            $"this machine was set up as {self} of cluster {cluster.Name}. To start over, run: quorate node remove {self}");
    }

    public static async Task<MachineRole> JoinAsync(
        JoinToken token, string node, JoinKind kind, bool replaces, IPAddress? address, SetupSteps steps, LocalMachine machine)
    {
        bool resets = replaces && machine.Store.FindExclusion() is not null;
        string secret = resets || machine.Store.FindState() is null ? AccessToken.NewSecret() : machine.Secret;
        Task<SetupResponse> SendAsync(string action, string name) => SetupChannel.SendAsync(
            new(token.Server, Ports.Setup), SetupChannel.Trusting(token),
            new(action, name, secret)
            {
                Token = $"{token}", Kind = kind, Address = address?.ToString(), Replaces = replaces, KnowsFoundings = true,
                KnowsIdentities = true,
            },
            machine.Cancellation);

        SetupException.ThrowIfAny([NetworkChecks.CheckLocal(address)]);
        (await SendAsync(SetupRequest.Fetch, node)).RequireFacts(token.Server);
        SetupResponse offer = await SendAsync(SetupRequest.Check, node);
        MachineRole role = offer.Role ?? throw new SetupException($"{token.Server} assigned no role");
        await (resets ? new Replacement(role.Node, machine).ResetAsync(steps) : Task.CompletedTask);
        SetupException.ThrowIfAny(
        [
            (offer.Time - machine.Host.Time.GetUtcNow())?.Duration() > Certificates.ClockSkewMax
                ? $"the clock of {token.Server} shows {offer.Time:u}, so certificates would be invalid; synchronize the clocks" : null,
            .. resets && steps.IsDryRun ? [] : await Preflight.CheckAsync(role, address, machine, isNode: kind == JoinKind.Server),
            .. await Task.WhenAll(
                role.ServerPorts.Select(port => NetworkChecks.CheckPortAsync(token.Server, port, false, machine.Cancellation))),
        ]);
        string duty = role.IsWitness ? "witness" : role.IsServer ? "server and node" : "node";
        await steps.RunAsync($"register {role.Node} with {token.Server} as a {duty}", async () =>
        {
            machine.Store.Save(
                machine.Store.NewState(role.Node, secret) with { WasNode = kind == JoinKind.Server, Address = address?.ToString() });
            ClusterRecord cluster =
                await Retry.GetAsync(token.Server, async () => (await SendAsync(SetupRequest.Join, role.Node)).Cluster, machine);
            await machine.Store.UpdateAsync(() => Task.FromResult(cluster));
            // A concurrent join can have taken the last server's place.
            role = MachineRole.Of(cluster, role.Node);
        });
        return role;
    }

    /// <summary>A repeated init or join must not ignore a different address.</summary>
    public static void RequireSameAddress(IPAddress? address, LocalMachine machine) => SetupException.ThrowIfAny(
    [
        address is null || machine.Store.FindCluster() is null || machine.State.Address == address.ToString() ? null
            : $"this machine was set up without that address; to change it, run: quorate node refresh --address {address}",
    ]);
}
