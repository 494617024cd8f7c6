namespace Quorate.Hosting.Settings;

/// <summary>The section <c>Quorate</c> of the settings (<c>Quorate__Bus</c> and so on in the environment). Read by <c>QuorateSettings</c>.</summary>
public sealed class QuorateOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Quorate";

    /// <summary>Path of <c>cluster.conf</c>; may be empty for a service that gets its configuration over the bus.</summary>
    public string ConfigurationFile { get; set; } = "";

    /// <summary><c>memory</c>, or <c>amqp://user:password@host:port/vhost</c>.</summary>
    public string Bus { get; set; } = "memory";

    /// <summary>Path of a file that holds what <see cref="Bus"/> would: one line, as <c>quorate broker users</c> writes it. Read once, at start.</summary>
    public string BusFile { get; set; } = "";

    /// <summary>Further nodes of a RabbitMQ cluster, <c>host:port</c> separated by commas; empty for a single broker.</summary>
    public string BusNodes { get; set; } = "";

    /// <summary>The brokers of <see cref="Bus"/> and <see cref="BusNodes"/> are independent; one at a time accepts connections.</summary>
    public bool BusNodesAreStandbys { get; set; }

    /// <summary>The addresses of <see cref="Bus"/> and <see cref="BusNodes"/> all lead to the same broker.</summary>
    public bool BusNodesAreProxies { get; set; }

    /// <summary>Queues of repeated messages are classic queues. All replicas must agree, from the broker's first start.</summary>
    public bool BusHintsAreTransient { get; set; }

    /// <summary>The systemd unit that the executor starts when a configuration has an NFS export; empty for none.</summary>
    public string RmtabUnit { get; set; } = "";

    /// <summary>Put before every queue and exchange name, so that several clusters can share one broker; 0 to 40 of a-z 0-9 - _ .</summary>
    public string BusPrefix { get; set; } = "";

    /// <summary><c>sqlite:PATH</c> or a Npgsql connection string; empty for a service that stores nothing.</summary>
    public string Database { get; set; } = "";

    /// <summary>Path of a file that holds what <see cref="Database"/> would, in one line. Read once, at start.</summary>
    public string DatabaseFile { get; set; } = "";

    /// <summary>Where HTTP is served, as Kestrel takes it; several separated by semicolons.</summary>
    public string Urls { get; set; } = "";

    /// <summary>A PEM file with the HTTPS certificate and its key, reloaded when it changes; empty leaves that to Kestrel.</summary>
    public string CertificateFile { get; set; } = "";

    /// <summary>Quorum and scheduler: path of the file that says whose tokens count; without it, everybody may read.</summary>
    public string TokensFile { get; set; } = "";

    /// <summary>Scheduler: without a <see cref="TokensFile"/>, take commands from other machines too.</summary>
    public bool TrustsNetwork { get; set; }

    /// <summary>Quorum: nodes without a token of their own name may share another. quorate init turns this off.</summary>
    public bool AcceptsSharedNodeToken { get; set; } = true;

    /// <summary>Executor and quorum: path of a file that holds its token for the quorum replicas; empty where those ask for none.</summary>
    public string TokenFile { get; set; } = "";

    /// <summary>The name of this replica in logs and histories; by default host name and process id.</summary>
    public string Replica { get; set; } = $"{Environment.MachineName}-{Environment.ProcessId}";

    /// <summary>Which <c>clusternode</c> this is; required by the executor and rmtab.</summary>
    public string Node { get; set; } = "";

    /// <summary>Executor and quorum: base addresses of the quorum replicas, separated by commas.</summary>
    public string QuorumUrls { get; set; } = "";

    /// <summary>Executor, quorum and scheduler: the one of <see cref="QuorumUrls"/> from which only a vote is taken.</summary>
    public string WitnessUrl { get; set; } = "";

    /// <summary>Executor and quorum: takes the place of <see cref="TokenFile"/> for <see cref="WitnessUrl"/>.</summary>
    public string WitnessTokenFile { get; set; } = "";

    /// <summary>Quorum: Patroni's etcd members, separated by commas; empty leaves the leader key of a lost primary to expire.</summary>
    public string EtcdUrls { get; set; } = "";

    /// <summary>Quorum: the <c>scope</c> of the Patroni cluster in <see cref="EtcdUrls"/>.</summary>
    public string PatroniScope { get; set; } = "quorate";

    /// <summary>
    /// Executor: where the journal lives. Rmtab: where it remembers how new the node's table is. Quorum: where the replica remembers how far it saw the database count (rule S14), a directory of its
    /// own that no backup of the database restores; empty remembers in memory only.
    /// </summary>
    public string StateDirectory { get; set; } = "";

    /// <summary>Executor: starts at a time, 1 to 128.</summary>
    public int ConcurrentStarts { get; set; } = 16;

    /// <summary>Executor: stops and probes at a time, 1 to 128.</summary>
    public int ConcurrentStops { get; set; } = 16;

    /// <summary>Executor: status checks at a time, 1 to 128.</summary>
    public int ConcurrentChecks { get; set; } = 8;

    /// <summary>Executor: outgoing live migrations at a time, 1 to 128.</summary>
    public int ConcurrentMigrations { get; set; } = 16;

    /// <summary>Executor: starts, stops and checks that run for over a second count here instead, 0 to 256.</summary>
    public int ConcurrentSlowOperations { get; set; } = 128;

    /// <summary>Rmtab: the table of NFS clients that <c>rpc.mountd</c> writes; its lock lies beside it.</summary>
    public string RmtabFile { get; set; } = "/var/lib/nfs/rmtab";

    /// <summary>Rmtab: how often that table is looked at where the kernel tells of no change, in seconds, from 1 to 10.</summary>
    public int RmtabPollSeconds { get; set; } = 2;

    /// <summary>The length of a lease in milliseconds, from 200; null takes <c>totem/@token</c>.</summary>
    public int? TtlMilliseconds { get; set; }

    /// <summary>Quorum: whether leases are extended while the database is unavailable. Needs <see cref="StateDirectory"/>.</summary>
    public bool Failsafe { get; set; } = true;

    /// <summary>Scheduler: whether services get successors.</summary>
    public bool Successors { get; set; } = true;

    /// <summary>Quorum and executor: where fence agents may come from, separated by colons.</summary>
    public string FenceAgentDirectories { get; set; } = "/usr/sbin";

    /// <summary>Quorum and executor: seconds that a fence agent may take beyond its own timeouts, from 1 to 3600.</summary>
    public int FenceTimeoutSeconds { get; set; } = 60;

    /// <summary>Quorum: seconds between checks of the fence devices; 0 disables the checks.</summary>
    public int FenceMonitorIntervalSeconds { get; set; } = 60;

    /// <summary>Executor: the shortest time between two searches for copies outside cluster control, from 1 to 86400 seconds.</summary>
    public int StrayCheckIntervalSeconds { get; set; } = 30;

    /// <summary>Quorum and scheduler: the ride-through time where cluster.conf has none; 0 is off, and null is 120.</summary>
    public int? RideThroughSeconds { get; set; }

    /// <summary>Quorum: the file in which quorate-pair records a fence. If set, all nodes keep their services without a lease.</summary>
    public string PairFenceFile { get; set; } = "";

    /// <summary>Quorum: if set, the replica begins to fence only while this file exists, and never fences its own node.</summary>
    public string FencePermitFile { get; set; } = "";

    /// <summary>Quorum: the replica uses no bus and runs no fence agent. Without a <see cref="Database"/>, it only votes.</summary>
    public bool IsWitness { get; set; }

    /// <summary>Scheduler: the file in which quorate-repair reports on this machine; empty where that service is not installed.</summary>
    public string ServerReportFile { get; set; } = "";

    /// <summary>Where OpenTelemetry data goes (OTLP); empty sends none.</summary>
    public string OtlpEndpoint { get; set; } = "";

    /// <summary>Ignored by the shipped programs. The test host in <c>tests/Host</c> reads its crash points there.</summary>
    public string CrashDirectory { get; set; } = "";

    /// <summary>The list in <see cref="QuorumUrls"/>.</summary>
    public IReadOnlyList<Uri> QuorumAddresses() => [.. Parts(QuorumUrls, ',').Select(static text => new Uri(text))];

    /// <summary><see cref="WitnessUrl"/>; null if it is empty.</summary>
    public Uri? WitnessAddress() => WitnessUrl.Length == 0 ? null : new Uri(WitnessUrl);

    /// <summary>The list in <see cref="EtcdUrls"/>.</summary>
    public IReadOnlyList<Uri> EtcdAddresses() => [.. Parts(EtcdUrls, ',').Select(static text => new Uri(text))];

    /// <summary>The list in <see cref="FenceAgentDirectories"/>.</summary>
    public IReadOnlyList<string> FenceAgentDirectoryList() => Parts(FenceAgentDirectories, ':');

    /// <summary>The list in <see cref="BusNodes"/>.</summary>
    public IReadOnlyList<string> BusNodeList() => Parts(BusNodes, ',');

    private static string[] Parts(string text, char separator) =>
        text.Split(separator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
