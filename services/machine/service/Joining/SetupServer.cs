using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Machine.Service.Repair;
using Quorate.Machine.Service.Reports;
using Quorate.Machine.Service.Returning;
using Quorate.Machine.Service.Rotating;

namespace Quorate.Machine.Service.Joining;

/// <summary>Authorizes and executes the requests that arrive at a server's setup port.</summary>
internal static class SetupServer
{
    private const int SecretCharactersMin = 32;
    private const int SecretCharactersMax = 128;

    /// <exception cref="SetupException">The sender may not make this request.</exception>
    public static void Authorize(ClusterRecord cluster, string self, SetupRequest request, DateTimeOffset now)
    {
        bool isJoining = request.Action is SetupRequest.Check or SetupRequest.Join;
        if (isJoining)
        {
            JoinToken.Parse(request.Token ?? "").Verify(cluster.RequireSecrets(), now);
            string? release = !request.KnowsIdentities && cluster.Identities != IdentityStep.None ? "0.6.0"
                : request.KnowsFoundings ? null : "0.5.0";
            SetupException.ThrowIfAny([release is null ? null : $"install release {release} or later on the joining machine first"]);
        }

        bool isAllowed = isJoining ? request.Secret.Length is >= SecretCharactersMin and <= SecretCharactersMax
            : IsMember(cluster, self, request) && request.Action switch
            {
                SetupRequest.Fetch => true,
                SetupRequest.Leave or SetupRequest.ConfirmRotation or SetupRequest.ConfirmIdentity => cluster.IsServer(self),
                SetupRequest.EditEntry when request.Node == cluster.Witness =>
                    request.Edit == EntryEdit.None && !cluster.OnlyVotes(request.Node),
                SetupRequest.EditEntry => cluster.IsServer(self),
                SetupRequest.Issue => request.Node == cluster.Witness,
                SetupRequest.CheckAddress or SetupRequest.ApplyLayout or SetupRequest.Restart or SetupRequest.RestartReplicas =>
                    cluster.RunsReplica(request.Node),
                _ => cluster.IsServer(request.Node),
            };
        if (!isAllowed)
        {
            throw new SetupException($"the sender is not authorized. If it joined recently, run on {self}: quorate node refresh");
        }
    }

    public static async Task<SetupResponse> HandleAsync(SetupRequest request, LocalMachine machine)
    {
        ClusterRecord cluster = machine.Cluster;
        if (request.Action == SetupRequest.Fetch)
        {
            // The revision alone tells a machine whether it was removed or this server is behind.
            bool isMember = IsMember(cluster, machine.Node, request);
            return new()
            {
                Revision = cluster.Revision, Cluster = isMember ? cluster.CopyFor(request.Node) : null, KnowsIdentities = true,
                Term = machine.Standing.Term, KnowsProxies = !EngineAccounts.IsShared(EngineUnit.Broker, machine.Host.Read),
                Facts = await OwnFacts.ReadAsync(request, isMember, machine),
            };
        }

        Authorize(cluster, machine.Node, request, machine.Host.Time.GetUtcNow());
        machine.Store.RequireNoExclusion();
        if (request.Token is not null)
        {
            using X509Certificate2 certificate = Certificates.Own();
            JoinToken.Parse(request.Token).VerifyIssuer(Certificates.Fingerprint(certificate));
        }

        MachineNames.Check(request.Node);
        machine.Host.Log(LogEvent.Progress, $"setup request from {request.Node}: {request.Action}");
        switch (request.Action)
        {
            case SetupRequest.Check:
                return await new Sponsorship(machine).OfferAsync(request);
            case SetupRequest.Join:
                return await new Sponsorship(machine).AdmitAsync(request);
            case SetupRequest.CheckAddress:
                await HostsFile.RefreshAsync(cluster, machine);
                SetupException.ThrowIfAny([await new Sponsorship(machine).CheckNameAsync(MachineRole.Of(cluster, request.Node), request)]);
                return new();
            case SetupRequest.CheckDatabase:
                return new() { PostgresVersion = await DatabaseUpgrade.CheckServerAsync(machine) };
            case SetupRequest.CheckRestart:
                return new() { Revision = cluster.Revision, IsRestarted = await Daemons.AreRestartedAsync(machine) };
            case SetupRequest.EditEntry:
                return new() { Text = await new NodeEntry(request.Node, machine).EditAsync(request.Edit) };
            case SetupRequest.Issue:
                MachineLayout layout = new(cluster, request.Node);
                string file = Array.Find(layout.CertificateFiles, own => own == request.CertificateFile)
                    ?? throw new SetupException($"{request.Node} has no such certificate");
                return new() { Text = await machine.Store.IssueAsync(layout, file, request.Certificate ?? "") };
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
        IPAddress local = (connection.LocalEndPoint as IPEndPoint)?.Address ?? IPAddress.IPv6None;
        await SetupChannel.ServeAsync(
            connection, certificate, async request => ListenAddress.Note(request, await HandleAsync(request, machine), local, machine),
            machine.Cancellation);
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
        SetupRequest.ConfirmIdentity =>
            IdentityChange.AdvanceAsync(request.Identities == IdentityStep.Offered ? request.Node : null, machine),

        // The witness's join changes the layout. It can cause only the restart that this needs.
        SetupRequest.Restart or SetupRequest.RestartReplicas
            when request.Node == machine.Cluster.Witness && !machine.Host.Exists(Daemons.OutdatedFile) => Task.CompletedTask,
        SetupRequest.Restart => Daemons.RestartAsync(machine),
        SetupRequest.RestartReplicas => Daemons.RestartReplicasAsync(machine),
        _ => throw new SetupException("this server does not support the request; upgrade it"),
    };

    private static bool IsMember(ClusterRecord cluster, string self, SetupRequest request) =>
        cluster.AcceptedBy(self).Any(member => member.Name == request.Node && Secrets.AreEqual(member.Secret, request.Secret));
}
