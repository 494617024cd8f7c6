namespace Quorate.Machine.Core.Layout;

/// <summary>What one machine runs, computed from the cluster record. <see cref="MachineFiles"/> has its files.</summary>
internal sealed record MachineLayout(ClusterRecord Cluster, string Node)
{
    public const string PairUnit = "quorate-pair";
    public const string RepairUnit = "quorate-repair";
    public const string ProxyUnit = "quorate-amqp";
    public const string RmtabUnit = "quorate-rmtab";
    public const string ProxiesKey = "broker-proxies";

    public MachineRole Role => MachineRole.Of(Cluster, Node);

    /// <summary>Differs between two records if a running server must change. The server stores it when it has.</summary>
    public string? Key => Cluster.IsPair ? string.Join(' ', Cluster.WithWitness(Cluster.Servers))
        : Cluster.HasBrokerProxies ? ProxiesKey : null;

    /// <summary>The units to enable and start. Without a witness, quorate-pair starts etcd.</summary>
    public string[] Units =>
    [
        .. Role.Engines().Where(engine => engine != EngineUnit.Etcd || !Cluster.IsPairWithoutWitness).Select(engine => engine.Name),
        .. When(Role.IsPair, PairUnit), .. When(Role.HasProxy, ProxyUnit), .. When(Role.IsServer, RepairUnit),
        .. Replicas.Select(replica => replica.Unit), .. When(!Role.IsWitness && !Cluster.StartsRmtabOnDemand, RmtabUnit),
        .. When(!Role.IsWitness, "quorate-node"), "quorate-refresh.timer",
    ];

    /// <summary>The replicas of the control plane, with the ports of their health checks.</summary>
    public (string Unit, int Port)[] Replicas =>
    [
        .. When(Cluster.RunsReplica(Node), ("quorate-quorum", Ports.QuorumLocal)),
        .. When(Role.IsServer, ("quorate-scheduler", Ports.SchedulerLocal)),
    ];

    public string[] CertificateFiles =>
        [.. When(Cluster.RunsReplica(Node), MachinePaths.CertificateFile), .. Role.Engines().Select(engine => engine.CertificateFile)];

    /// <summary>In a pair, quorate-pair passes Patroni's connections to the member that it may use.</summary>
    public string EtcdOfPatroni => Cluster.IsPair ? $"127.0.0.1:{Ports.EtcdRoute}" : $"{Node}:{Ports.Etcd}";

    /// <summary>Each unit with what it has read from the layout at its start. The broker frees a port that quorate-pair needs.</summary>
    private (string Unit, string? Setting)[] Wiring => Cluster.IsPair
        ? [(RepairUnit, Key), (EngineUnit.Broker.Name, "independent"), (PairUnit, Key), (EngineUnit.Database.Name, EtcdOfPatroni)]
        : Cluster.HasBrokerProxies
        ? [(RepairUnit, Key), (EngineUnit.Database.Name, EtcdOfPatroni), (EngineUnit.Broker.Name, "proxied"), (ProxyUnit, Key)]
        : [(RepairUnit, Key), (EngineUnit.Database.Name, EtcdOfPatroni), (EngineUnit.Broker.Name, "clustered")];

    public static T[] When<T>(bool isNeeded, params T[] items) => isNeeded ? items : [];

    /// <summary>A certificate names its holder. The broker's also has all servers, by whose names clients reach the active one.</summary>
    public string[] AliasesOf(string certificateFile) =>
    [
        .. CertificateHolders.NameIn(certificateFile, Cluster.Witness == Node) is { } holder ? [holder] : Array.Empty<string>(),
        .. Cluster.HasBrokerProxies && certificateFile == EngineUnit.Broker.CertificateFile ? Cluster.Servers.Except([Node]) : [],
    ];

    /// <summary>The other machines that run an engine.</summary>
    public string[] PeersOf(EngineUnit engine) =>
        [.. (engine == EngineUnit.Etcd ? Cluster.WithWitness(Cluster.JoinedServers()) : Cluster.JoinedServers()).Except([Node])];

    /// <summary>
    /// The units to remove, and then those to start or adapt in order, on a server whose layout had this <see cref="Key"/>.
    /// </summary>
    public (string[] Removed, string[] Changed) DifferenceFrom(string? key)
    {
        MachineLayout before = new(key?.Split(' ') is [var first, var second, .. var witness]
            ? Cluster with { IsPair = true, Servers = [first, second], Witness = witness.FirstOrDefault() }
            : Cluster with { IsPair = false, Witness = null, HasStandbyBrokers = key == ProxiesKey }, Node);
        return ([.. before.Wiring.Select(each => each.Unit).Except(Wiring.Select(each => each.Unit))],
            [.. Wiring.Except(before.Wiring).Select(each => each.Unit)]);
    }
}
