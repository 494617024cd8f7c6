using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Machine.Service.Repair;
using Quorate.Machine.Service.Reports;
using Quorate.Machine.Service.Rotating;

namespace Quorate.Machine.Service.Joining;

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
                && (request.Action is SetupRequest.Fetch or SetupRequest.Leave or SetupRequest.ConfirmRotation
                    || cluster.RunsReplica(request.Node));
        if (!isAllowed)
        {
            throw new SetupException("the sender is not authorized. If it joined recently, run on this server: quorate node refresh");
        }
    }

    public static async Task<SetupResponse> HandleAsync(SetupRequest request, LocalMachine machine)
    {
        ClusterRecord cluster = machine.Cluster;
        string self = machine.Node;
        if (request.Action == SetupRequest.Fetch)
        {
            // The revision alone tells a machine whether it was removed or this server is behind.
            return new()
            {
                Revision = cluster.Revision, Cluster = IsMember(cluster, request) ? cluster.For(request.Node) : null, KnowsPairs = true,
                Term = machine.Standing.Term, KnowsProxies = !EngineAccounts.IsShared(EngineUnit.Broker, machine.Host.Read),
            };
        }

        Authorize(cluster, request, machine.Host.Time.GetUtcNow());
        if (request.Token is not null)
        {
            using X509Certificate2 certificate = Certificates.Own();
            JoinToken.Parse(request.Token).VerifyIssuer(Certificates.Fingerprint(certificate));
        }

        ClusterRecord.CheckName(request.Node);
        machine.Host.Log(LogEvent.Progress, $"setup request from {request.Node}: {request.Action}");
        switch (request.Action)
        {
            case SetupRequest.Check:
                string node = ClusterRecord.MatchHost(cluster.PlannedNodes, request.Node);
                MachineRole role = MachineRole.Of(Admit(cluster, request with { Node = node }, self), node);
                SetupException.ThrowIfAny(role.IsServer || role.IsWitness
                    ? [await CheckNewcomerAsync(role, request, machine)] : []);
                return new() { Role = role, Time = machine.Host.Time.GetUtcNow(), CanAdopt = true, KnowsPairs = true };
            case SetupRequest.Join:
                int lease = (int)MachineFiles.Lease(machine.Host.Read).TotalMilliseconds;
                await RequireWholePairAsync(cluster, Admit(cluster, request, self), machine);
                cluster = await machine.Peers.ChangeAsync(
                    newest => Admit(newest, request, self) with { LeaseMilliseconds = lease });
                await BrokerUsers.ImportAsync(cluster, machine);
                return new() { Cluster = cluster.For(request.Node) };
            case SetupRequest.CheckAddress:
                await HostsFile.RefreshAsync(cluster, machine);
                SetupException.ThrowIfAny([await CheckNewcomerAsync(MachineRole.Of(cluster, request.Node), request, machine)]);
                return new();
            case SetupRequest.CheckDatabase:
                return new() { PostgresVersion = await DatabaseUpgrade.CheckServerAsync(machine) };
            case SetupRequest.Report:
                return new() { Files = await MachineReport.CollectAsync(request.Since, request.Until, machine) };
            default:
                await ExecuteAsync(request, machine);
                return new();
        }
    }

    /// <summary>Handles the connection on standard input.</summary>
    public static async Task ServeAsync(LocalMachine machine)
    {
        using X509Certificate2 certificate = Certificates.Own();
        using Socket connection = new(new SafeSocketHandle(0, ownsHandle: false));
        await SetupChannel.ServeAsync(connection, certificate, request => HandleAsync(request, machine), machine.Cancellation);
    }

    private static async Task<string?> CheckNewcomerAsync(MachineRole role, SetupRequest request, LocalMachine machine) =>
        await NetworkChecks.CheckNameAsync(role.Node, machine.Node, isServer: true, machine.Cancellation, role.IsIpv6)
        ?? (IPAddress.TryParse(request.Address, out IPAddress? address) && request.Address.Contains(':') == role.IsIpv6
            ? await NetworkChecks.CheckBindingAsync(role.Node, address, machine.Cancellation) : null);

    private static ClusterRecord Admit(ClusterRecord cluster, SetupRequest request, string self)
    {
        ClusterRecord after = request.Kind == JoinKind.Server ? cluster.Promote(request.Node, request.Secret, self)
            : cluster.Admit(request.Node, request.Secret, self, isWitness: request.Kind == JoinKind.Witness);
        bool isTooOld = after.HasStandbyBrokers && after.RunsReplica(request.Node) && !request.KnowsProxies;
        SetupException.ThrowIfAny([isTooOld ? "this cluster needs release 0.4.0 or later on the joining machine" : null]);
        return request.Kind is not null || !(cluster.IsPair || after.IsPair) ? after
            : throw new SetupException("this cluster needs release 0.3.0 or later on the joining machine");
    }

    /// <summary>A third etcd member must not be added while one server could still continue alone.</summary>
    private static async Task RequireWholePairAsync(ClusterRecord before, ClusterRecord after, LocalMachine machine)
    {
        string[] voters = before.IsPairWithoutWitness && !after.IsPairWithoutWitness && before.JoinedServers() is [_, _] both ? both : [];
        if ((await Task.WhenAll(voters.Select(server => new EtcdCluster(server, machine).WorksAsync()))).Contains(false))
        {
            throw new SetupException("both servers must be up and in sync; see quorate status") { IsTransient = true };
        }
    }

    private static async Task ApplyLayoutAsync(LocalMachine machine)
    {
        await machine.Peers.RefreshAsync();
        await LayoutChange.ApplyAsync(machine);
    }

    private static Task ExecuteAsync(SetupRequest request, LocalMachine machine) => request.Action switch
    {
        SetupRequest.Store => machine.Store.UpdateAsync(
            () => request.Cluster is { } pushed && pushed.Revision > machine.Cluster.Revision
                ? Task.FromResult(pushed) : throw new SetupException("another change was stored first")),
        SetupRequest.Leave => new NodeRemoval(request.Node, machine).ForgetAsync(),
        SetupRequest.Renew => CertificateRenewal.RenewLocalAsync(machine),
        SetupRequest.UpgradeDatabase => new DatabaseUpgrade(machine).ConvertAsync(),
        SetupRequest.ApplyLayout => ApplyLayoutAsync(machine),
        SetupRequest.RepairEtcd => RepairService.RepairEtcdAsync(machine),
        SetupRequest.Follow when request.Cluster is { } offered => Follower.FollowAsync(offered, machine),
        SetupRequest.AdvanceRotation => RotationRun.AdvanceAsync(request.Step, machine),
        SetupRequest.ApplyRotation => new RotationPart(machine).ApplyAsync(),
        SetupRequest.ConfirmRotation => machine.Peers.ChangeAsync(newest => SecretRotation.Confirm(newest, request.Node, request.Step)),
        SetupRequest.Restart => Daemons.RestartAsync(machine),
        _ => throw new SetupException("this server does not support the request; upgrade it"),
    };

    private static bool IsMember(ClusterRecord cluster, SetupRequest request) =>
        cluster.Find(request.Node) is { } member && member.Identities().Any(each => Secrets.AreEqual(each.Secret, request.Secret));
}
