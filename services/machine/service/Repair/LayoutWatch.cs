using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Repair;

/// <summary>The checks that depend on the layout: quorate-pair, quorate-amqp, the witness, and what a layout lacks.</summary>
internal sealed class LayoutWatch(LocalMachine machine)
{
    private const string WitnessKind = "witness";
    private const string CredentialsKind = "credentials";
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(10);

    private Moment _sinceStatus = machine.Mark();
    private volatile ServerProblem? _witness;
    private Task _witnessRepair = Task.CompletedTask;

    /// <summary>True while this server works without the other server of its pair, or without the other two.</summary>
    public bool LacksPeer => machine.Store.FindPair() is { IsPeerInSync: false } || machine.State.Phase == FounderPhase.Alone;

    /// <summary>The command that gives two machines a second server; null if they have one, or cannot use it.</summary>
    public static ServerProblem? OfLayout(ClusterRecord cluster) =>
        cluster.IsPair || !cluster.HasOwnEngines || cluster.Members.Count != 2 ? null : new(
            "layout", ServerProblem.Note, $"All services stop while {string.Join(" or ", cluster.JoinedServers())} is down",
            cluster.JoinedServers().Length == 2
                ? "Join a third machine, or run on a server: quorate node pair"
                : $"Run quorate node token here, and on {cluster.Members.First(member => !cluster.IsServer(member.Name)).Name}: "
                    + "quorate join --server TOKEN");

    public IEnumerable<ServerProblem> Problems(ClusterRecord cluster) => OfUnits(cluster).Concat(OfCredentials(cluster));

    private static ServerProblem[] OfCredentials(ClusterRecord cluster) => cluster switch
    {
        { Identities: not IdentityStep.Enforced } =>
        [
            new(CredentialsKind, ServerProblem.Note, "Every machine still has an operator's token, as in release 0.5.0",
                $"Install this release on {(IdentitySteps.Pending(cluster) is [_, ..] nodes ? string.Join(", ", nodes) : "all machines")}, "
                + "and run there: quorate node refresh --restart"),
        ],
        { WitnessKnewSecrets: true } =>
            [new(CredentialsKind, ServerProblem.Note, "The witness has had the present secrets", "Run on a server: quorate rotate")],
        _ => [],
    };

    private IEnumerable<ServerProblem> OfUnits(ClusterRecord cluster) =>
        cluster.IsPair ? [.. OfPair(), .. OfDaemons(), .. _witness is { } witness ? [witness] : Array.Empty<ServerProblem>()]
        : [.. OfLayout(cluster) is { } problem ? [problem] : OfDaemons(), .. cluster.HasBrokerProxies ? OfProxy() : []];

    public async Task CheckAsync()
    {
        ClusterRecord cluster = machine.Cluster;
        _sinceStatus = machine.Store.FindPair() is null && machine.Store.FindActiveBroker() is null ? _sinceStatus : machine.Mark();
        _witness = cluster.Witness is { } witness ? await CheckWitnessAsync(witness) : null;
    }

    private ServerProblem[] OfDaemons() => !machine.Host.Exists(Daemons.OutdatedFile) ? [] :
    [
        new(PairProblem.Takeover, ServerProblem.Down, $"Quorate on {machine.Node} still has the settings of the previous layout",
            $"Unless the layout is being changed, run on {machine.Node}: quorate node refresh --restart"),
    ];

    private IEnumerable<ServerProblem> OfPair() =>
        machine.Store.FindPair()?.Problems.Select(problem => new ServerProblem(
            problem.Kind, problem.Kind == PairProblem.Takeover ? ServerProblem.Down : ServerProblem.Warning, problem.Text, problem.Remedy))
        ?? (_sinceStatus.Elapsed < StartTimeMax ? [] :
        [
            new(PairProblem.Takeover, ServerProblem.Down,
                $"{MachineLayout.PairUnit} does not run on {machine.Node}, so its database and broker are unused",
                $"Run on {machine.Node}: systemctl start {MachineLayout.PairUnit}"),
        ]);

    private ServerProblem[] OfProxy() => machine.Store.FindActiveBroker() is not null || _sinceStatus.Elapsed < StartTimeMax ? [] :
    [
        new("proxy", ServerProblem.Down, $"{MachineLayout.ProxyUnit} does not run on {machine.Node}, so its broker cannot become active",
            $"Run on {machine.Node}: "
            + (machine.State.Layout == MachineLayout.ProxiesKey ? $"systemctl start {MachineLayout.ProxyUnit}" : "quorate node refresh")),
    ];

    private async Task<ServerProblem?> CheckWitnessAsync(string witness)
    {
        Task<bool> etcd = new EtcdCluster(witness, machine).WorksAsync();
        bool hasReplica = await EngineApi.ProbeAsync($"https://{witness}:{Ports.Quorum}/health/live", machine) is not null;
        bool hasEtcd = await etcd;

        // The witness runs no repair service, which would need more memory than its other processes.
        if (hasReplica && !hasEtcd && _witness is not null && _witnessRepair.IsCompleted)
        {
            _witnessRepair = machine.Peers.TrySendAsync(witness, SetupRequest.RepairEtcd);
        }

        string parts = hasEtcd ? "quorum replica" : hasReplica ? "etcd member" : "etcd member and the quorum replica";
        return hasEtcd && hasReplica ? null : new(
            WitnessKind, ServerProblem.Down, $"{machine.Node} cannot use the {parts} of the witness {witness}",
            machine.State.Layout == machine.Layout.Key ? "Check that machine, and run there: systemctl status quorate-etcd quorate-quorum"
                : $"Its join is unfinished. Unless that is still running, repeat on {witness}: quorate join --witness TOKEN");
    }
}
