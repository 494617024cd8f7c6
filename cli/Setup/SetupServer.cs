using System.Security.Cryptography.X509Certificates;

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
            : IsMember(cluster, request) && (request.Action is SetupRequest.Fetch or SetupRequest.Leave || cluster.IsServer(request.Node));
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
            return new() { Revision = cluster.Revision, Cluster = IsMember(cluster, request) ? cluster.For(request.Node) : null };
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
                MachineRole role = MachineRole.Of(cluster.Admit(node, request.Secret, self), node);
                Preflight.Require(role.IsServer ? [await NetworkChecks.CheckNameAsync(node, self, isServer: true, cancellation)] : []);
                return new() { Role = role, Time = DateTimeOffset.UtcNow, CanAdopt = true };
            case SetupRequest.Join:
                int lease = (int)MachineFiles.Lease(MachineStore.ReadOrEmpty).TotalMilliseconds;
                cluster = await new ServerPeers(cancellation).ChangeAsync(
                    newest => newest.Admit(request.Node, request.Secret, self) with { LeaseMilliseconds = lease });
                await BrokerAccounts.ImportAsync(cluster, cancellation);
                return new() { Cluster = cluster.For(request.Node) };
            case SetupRequest.CheckDatabase:
                return new() { PostgresVersion = await DatabaseUpgrade.CheckServerAsync(cancellation) };
            default:
                await ExecuteAsync(request, cancellation);
                return new();
        }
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
        SetupRequest.Restart => Daemons.RestartAsync(cancellation),
        _ => throw new SetupException("this server does not support the request; upgrade it"),
    };

    private static bool IsMember(ClusterRecord cluster, SetupRequest request) =>
        cluster.Find(request.Node) is { } member && Secrets.AreEqual(member.Secret, request.Secret);
}
