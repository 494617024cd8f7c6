using System.Security.Cryptography.X509Certificates;
using Quorate.Cli.Repair;
using Quorate.Cli.Survival;

namespace Quorate.Cli.Setup;

/// <summary>Authorizes and executes the requests that arrive at a server's setup port.</summary>
internal static class SetupServer
{
    private const int SecretCharactersMin = 32;
    private const int SecretCharactersMax = 128;

    /// <exception cref="SetupException">The sender may not make this request.</exception>
    public static void Authorize(ClusterRecord cluster, SetupRequest request, DateTimeOffset now)
    {
        bool isJoining = request.Action is SetupRequest.Check or SetupRequest.Join;
        if (isJoining)
        {
            JoinToken.Parse(request.Token ?? "").Verify(cluster.RequireSecrets(), now);
        }

        bool isAllowed = isJoining ? request.Secret.Length is >= SecretCharactersMin and <= SecretCharactersMax
            : IsMember(cluster, request)
                && (request.Action is SetupRequest.Fetch or SetupRequest.Leave || cluster.RunsReplica(request.Node));
        if (!isAllowed)
        {
            throw new SetupException("the sender is not authorized. If it joined recently, run on this server: quorate node refresh");
        }
    }

    public static async Task<SetupResponse> HandleAsync(SetupRequest request, CancellationToken cancellation)
    {
        ClusterRecord cluster = MachineStore.Cluster();
        string self = MachineStore.State().Node;
        if (request.Action == SetupRequest.Fetch)
        {
            // The revision alone tells a machine whether it was removed or this server is behind.
            return new()
            {
                Revision = cluster.Revision, Cluster = IsMember(cluster, request) ? cluster.For(request.Node) : null, KnowsPairs = true,
                Term = TermStanding.Read().Term,
            };
        }

        Authorize(cluster, request, DateTimeOffset.UtcNow);
        if (request.Token is not null)
        {
            using X509Certificate2 certificate = MachineStore.Certificate();
            JoinToken.Parse(request.Token).VerifyIssuer(Certificates.Fingerprint(certificate));
        }

        ClusterRecord.CheckName(request.Node);
        Console.WriteLine($"setup request from {request.Node}: {request.Action}");
        switch (request.Action)
        {
            case SetupRequest.Check:
                string node = ClusterRecord.MatchHost(cluster.PlannedNodes, request.Node);
                MachineRole role = MachineRole.Of(Admit(cluster, request with { Node = node }, self), node);
                Preflight.Require(role.IsServer || role.IsWitness
                    ? [await NetworkChecks.CheckNameAsync(node, self, isServer: true, cancellation)] : []);
                return new() { Role = role, Time = DateTimeOffset.UtcNow, CanAdopt = true, KnowsPairs = true };
            case SetupRequest.Join:
                int lease = (int)MachineFiles.Lease(MachineStore.ReadOrEmpty).TotalMilliseconds;
                await RequireWholePairAsync(cluster, Admit(cluster, request, self), cancellation);
                cluster = await new ServerPeers(cancellation).ChangeAsync(
                    newest => Admit(newest, request, self) with { LeaseMilliseconds = lease });
                await BrokerAccounts.ImportAsync(cluster, cancellation);
                return new() { Cluster = cluster.For(request.Node) };
            case SetupRequest.CheckDatabase:
                return new() { PostgresVersion = await DatabaseUpgrade.CheckServerAsync(cancellation) };
            default:
                await ExecuteAsync(request, cancellation);
                return new();
        }
    }

    private static ClusterRecord Admit(ClusterRecord cluster, SetupRequest request, string self)
    {
        ClusterRecord after = request.Kind == JoinKind.Server ? cluster.Promote(request.Node, request.Secret, self)
            : cluster.Admit(request.Node, request.Secret, self, isWitness: request.Kind == JoinKind.Witness);
        return request.Kind is not null || !(cluster.IsPair || after.IsPair) ? after
            : throw new SetupException("this cluster needs release 0.3.0 or later on the joining machine");
    }

    /// <summary>A third etcd member must not be added while one server could still continue alone.</summary>
    private static async Task RequireWholePairAsync(ClusterRecord before, ClusterRecord after, CancellationToken cancellation)
    {
        string[] voters = before.IsPairWithoutWitness && !after.IsPairWithoutWitness && before.JoinedServers() is [_, _] both ? both : [];
        if ((await Task.WhenAll(voters.Select(server => new EtcdCluster(server, cancellation).WorksAsync()))).Contains(false))
        {
            throw new SetupException("both servers must be up and in sync; see quorate status") { IsTransient = true };
        }
    }

    private static async Task ApplyLayoutAsync(CancellationToken cancellation)
    {
        await new ServerPeers(cancellation).RefreshAsync();
        await new ServerLayout(MachineStore.State().Node, cancellation).ApplyAsync();
    }

    private static Task ExecuteAsync(SetupRequest request, CancellationToken cancellation) => request.Action switch
    {
        SetupRequest.Store => MachineStore.UpdateAsync(
            () => request.Cluster is { } pushed && pushed.Revision > MachineStore.Cluster().Revision
                ? Task.FromResult(pushed) : throw new SetupException("another change was stored first"),
            cancellation),
        SetupRequest.Leave => new NodeRemoval(request.Node, cancellation).ForgetAsync(),
        SetupRequest.Renew => CertificateRenewal.RenewLocalAsync(cancellation),
        SetupRequest.UpgradeDatabase => new DatabaseUpgrade(MachineStore.State().Node, cancellation).ConvertAsync(),
        SetupRequest.ApplyLayout => ApplyLayoutAsync(cancellation),
        SetupRequest.RepairEtcd => RepairService.RepairEtcdAsync(cancellation),
        SetupRequest.Follow when request.Cluster is { } offered => Follower.FollowAsync(offered, cancellation),
        SetupRequest.Restart => Daemons.RestartAsync(cancellation),
        _ => throw new SetupException("this server does not support the request; upgrade it"),
    };

    private static bool IsMember(ClusterRecord cluster, SetupRequest request) =>
        cluster.Find(request.Node) is { } member && Secrets.AreEqual(member.Secret, request.Secret);
}
