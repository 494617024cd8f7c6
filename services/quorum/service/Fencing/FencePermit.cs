using Quorate.Contracts;
using Quorate.Hosting.Settings;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Collects a replica's facts for the <see cref="FencePolicy"/>.</summary>
internal sealed class FencePermit(QuorateOptions options, IServerSurvey survey, ActiveConfiguration configuration, ReplicaView view)
{
    /// <summary>Tells whether quorate-pair would continue without the other server.</summary>
    public Func<bool> OutlivesPeer { get; init; } = () => File.Exists(options.FencePermitFile);

    /// <summary>Returns the nodes that a replica is fencing without a claim (rule S19).</summary>
    public Func<NodeName[]> FindVoted { get; init; } = static () => [];

    private bool HasTwoServers => options.FencePermitFile.Length > 0;

    /// <summary>A replica that switched its own machine off could neither verify that nor switch it on.</summary>
    public bool IsLeftToOthers(NodeName node) =>
        node.Value == options.Node && (HasTwoServers || (IsServer(node) && survey.Servers.Count > 1));

    /// <summary>True if the node is the other server of a pair, and may be about to fence this one.</summary>
    public bool IsPeerRacing(NodeName node) => options.PairFenceFile.Length > 0 && HasTwoServers && node.Value != options.Node
        && !OutlivesPeer();

    /// <summary>Adds what the other machines say. Call it before taking a lock, because they may not respond.</summary>
    public async Task<FenceCase> SurveyAsync(FenceCase fence, CancellationToken cancellation) =>
        fence.IsForced ? fence : fence with { DatabaseLoss = await FindDatabaseLossAsync(fence.Target, cancellation) };

    /// <summary>Why the fence has to wait, or null. It locks the cluster's state, so two replicas cannot both get null.</summary>
    /// <param name="work">The transaction that stores the command or the claim.</param>
    /// <param name="fence">From <see cref="SurveyAsync"/>.</param>
    /// <param name="incarnation">Once it has ended, devices are only switched on, which never waits.</param>
    /// <param name="isNew">A new command also gives way to those that no replica has claimed yet.</param>
    public async Task<string?> FindObstacleAsync(IQuorumTransaction work, FenceCase fence, Incarnation incarnation, bool isNew = false)
    {
        ArbiterState state = (await work.Leases.ReadStateAsync(forUpdate: true)).State;
        LeaseRow[] rows = [.. await work.Leases.ReadCurrentAsync()];
        if (!rows.Any(row => row.Node == fence.Target && row.Incarnation == incarnation && !row.HasEnded))
        {
            return null;
        }

        // Also those that have rejoined meanwhile, because a device may yet carry out its command.
        NodeName[] others =
        [
            .. (await work.Fences.ReadOpenAsync()).Where(row => view.Fencing.IsUnderWay(row) || (isNew && row.State == FenceState.Wanted))
                .Select(row => row.Node).Concat(FindVoted()).Where(node => node != fence.Target),
        ];
        return FencePolicy.FindObstacle(fence with
        {
            FencedSender = !isNew && others.Where(node => node.Value == options.Node && IsServer(node)).ToArray() is [var own, ..]
                ? own : null,
            IsMaintenance = state.IsMaintenance,
            OtherServer = IsServer(fence.Target) && others.Where(IsServer).ToArray() is [var other, ..] ? other : null,
            CostsQuorum = FenceVotes.CostsQuorum(fence.Target, others, rows, configuration.Current, state),
        });
    }

    /// <summary>A server that only loses its shared disks keeps its engines.</summary>
    private bool IsServer(NodeName node) => survey.Servers.Contains(node.Value, StringComparer.OrdinalIgnoreCase)
        && (configuration.Current.FindNode(node)?.FenceMethods ?? []).SelectMany(method => method.Devices)
            .Any(device => FenceClassifier.MayCutPower(device.Agent));

    private async Task<string?> FindDatabaseLossAsync(NodeName target, CancellationToken cancellation)
    {
        (bool isPair, bool isPeer) = (options.PairFenceFile.Length > 0, HasTwoServers && target.Value != options.Node);
        try
        {
            return isPeer && !OutlivesPeer() ? $"{options.Node} is not ready to continue alone"
                : !IsServer(target) || (isPair && isPeer) ? null
                : survey.Servers.Count == 1 ? "it is the only server"
                : (await survey.ReadAsync(target.Value, cancellation))?.FindLossWithout(target.Value, isPair);
        }
        catch (IOException)
        {
            return $"etcd does not respond on {options.Node}";
        }
    }
}
