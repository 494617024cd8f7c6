using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace Quorate.Machine.Core.Layout;

/// <summary>The installation's layout and credentials, from which each machine generates its files. Every server has a full copy.</summary>
internal sealed partial record ClusterRecord
{
    public const int ServersMax = 3;

    /// <summary>Each member has two lines in the tokens file, which is limited to 1000.</summary>
    private const int MembersMax = 256;

    public long Revision { get; init; }

    public required string Name { get; init; }

    /// <summary>Orders the restores of a cluster, which keep its authority. It is 0 after init, which creates a new authority.</summary>
    public long Founding { get; init; }

    /// <summary>The certificate authority, in PEM. During a rotation it is followed by another, which is trusted too.</summary>
    public required string Authority { get; init; }

    /// <summary>Set by the first rotation, because the user names on an existing broker derive from it.</summary>
    public string? FirstAuthority { get; init; }

    public RotationStep Rotation { get; init; }

    /// <summary>The machines that run the control plane, or will. Clients know all of them, so their join restarts nothing.</summary>
    public required IReadOnlyList<string> Servers { get; init; }

    public required int ServersWanted { get; init; }

    /// <summary>Removed servers. They stay in <see cref="Servers"/> until a machine takes their place.</summary>
    public IReadOnlyList<string> Vacancies { get => field ?? []; init; } = [];

    /// <summary>The node names that init was given.</summary>
    public IReadOnlyList<string> PlannedNodes { get => field ?? []; init; } = [];

    public IReadOnlyList<Member> Members { get => field ?? []; init; } = [];

    /// <summary>The two servers run quorate-pair and independent brokers.</summary>
    public bool IsPair { get; init; }

    /// <summary>The member that gives a pair a third etcd voter and quorum replica. It is neither a server nor a node.</summary>
    public string? Witness { get; init; }

    /// <summary>The witness of the backup that was restored. The nodes know it from their start, so its join moves no service.</summary>
    public string? PlannedWitness { get; init; }

    /// <summary>The machines reach each other over IPv6, and each server has a <see cref="MachineState.Address"/>.</summary>
    public bool IsIpv6 { get; init; }

    /// <summary>Applies where cluster.conf has no ride_through. It is 0 in a cluster that was set up before 0.4.0.</summary>
    public int RideThroughSeconds { get; init; }

    /// <summary>The brokers are independent also when the servers are not a pair.</summary>
    public bool HasStandbyBrokers { get; init; }

    /// <summary>Only init sets this, because a queue cannot change its type.</summary>
    public bool HasTransientHints { get; init; }

    /// <summary>False in a cluster that was set up before 0.4.0, where monitoring may expect the service.</summary>
    public bool StartsRmtabOnDemand { get; init; }

    public bool UsesExistingDatabase { get; init; }

    /// <summary>The major version of the private PostgreSQL cluster. A standby cannot replicate from another.</summary>
    public int? PostgresVersion { get; init; }

    /// <summary>The lease on the server that admitted the latest member. Only a machine that is still joining uses it.</summary>
    public int? LeaseMilliseconds { get; init; }

    /// <summary>The URL of an existing broker; null if the servers run one.</summary>
    public string? Broker { get; init; }

    public string? BrokerNodes { get; init; }

    public required string RmtabPassword { get; init; }

    /// <summary>Null in the copy of a machine that is not a server.</summary>
    public Secrets? Secrets { get; init; }

    /// <summary>The latest one; null if there has been none.</summary>
    public ForcedStart? ForcedStart { get; init; }

    [JsonIgnore]
    public int Term => ForcedStart?.Term ?? 0;

    [JsonIgnore]
    public bool HasBrokerCluster => Broker is null && !HasIndependentBrokers;

    [JsonIgnore]
    public bool HasIndependentBrokers => IsPair || HasStandbyBrokers;

    /// <summary>etcd names the active broker, and quorate-amqp on each server leads to it.</summary>
    [JsonIgnore]
    public bool HasBrokerProxies => HasStandbyBrokers && !IsPair;

    [JsonIgnore]
    public bool HasOwnEngines => !UsesExistingDatabase && Broker is null;

    /// <summary>A pair in which a server takes over by fencing the other.</summary>
    [JsonIgnore]
    public bool IsPairWithoutWitness => IsPair && Witness is null;

    /// <summary>Node names go into certificates, URLs and configuration files, so they must be host names or IPv4 addresses.</summary>
    public static void CheckName(string name)
    {
        if (!HostName().IsMatch(name) || Uri.CheckHostName(name) == UriHostNameType.Unknown)
        {
            throw new SetupException($"'{name}' is not a valid node name: use a host name of up to 59 letters, digits, '-' and '.'");
        }
    }

    /// <summary>The node name that a host name stands for, such as a.example.com for a; the host name if there is none.</summary>
    public static string MatchHost(IReadOnlyList<string> nodes, string host) => nodes.Contains(host) ? host
        : nodes.FirstOrDefault(node => node.Split('.')[0].Equals(host, StringComparison.OrdinalIgnoreCase)) ?? host;

    public Secrets RequireSecrets() =>
        Secrets ?? throw new SetupException($"this machine is not a server; run the command on one of {string.Join(", ", Servers)}");

    /// <summary>A password that only Quorate uses, and that is therefore valid in this founding alone.</summary>
    public string InternalPassword(string purpose) => RequireSecrets().For(Founding == 0 ? purpose : $"{purpose} of founding {Founding}");

    public Member? Find(string node) => Members.FirstOrDefault(member => member.Name == node);

    public Member Get(string node) => Find(node) ?? throw new SetupException($"{node} is not a member of cluster {Name}");

    public bool IsServer(string node) => Servers.Contains(node);

    /// <summary>True for the machines that hold the secrets: the servers and the witness.</summary>
    public bool RunsReplica(string node) => IsServer(node) || node == Witness;

    public bool RunsEtcd(string node) => RunsReplica(node) && !UsesExistingDatabase;

    public bool RunsDatabase(string node) => IsServer(node) && !UsesExistingDatabase;

    public bool RunsBroker(string node) => IsServer(node) && Broker is null;

    public string[] JoinedServers() => [.. Servers.Where(server => Find(server) is not null)];

    /// <summary>Adds the witness, if there is one, to a list of servers.</summary>
    public string[] WithWitness(IEnumerable<string> servers) => Witness is null ? [.. servers] : [.. servers, Witness];

    /// <summary>The copy that a member may hold.</summary>
    public ClusterRecord For(string node) => RunsReplica(node) ? this : this with { Secrets = null, Members = [Get(node)] };

    /// <summary>Adds a machine, as a server if one is missing. Returns this instance if the machine was added before.</summary>
    /// <param name="node">Its name.</param>
    /// <param name="secret">See <see cref="Member.Secret"/>.</param>
    /// <param name="sponsor">See <see cref="Member.Sponsor"/>.</param>
    /// <param name="isWitness">It is to be the witness of this pair.</param>
    public ClusterRecord Admit(string node, string secret, string? sponsor, bool isWitness = false)
    {
        CheckName(node);
        if (Members.FirstOrDefault(member => member.Name.Equals(node, StringComparison.OrdinalIgnoreCase)) is { } known)
        {
            return Secrets.AreEqual(known.Secret, secret) && known.Name == node && isWitness == (Witness == node) ? this
                : throw new SetupException($"another machine has joined as {node}. To take its place, run: quorate join --replace TOKEN");
        }

        if (Members.Count >= MembersMax || Members.Any(member => member.Secret == secret))
        {
            throw new SetupException($"cannot add {node}: it has joined under another name, or the cluster has {MembersMax} machines");
        }

        if (Rotation != RotationStep.None)
        {
            throw new SetupException(SecretRotation.Unfinished);
        }

        if (isWitness)
        {
            return IsPairWithoutWitness && JoinedServers().Length == 2 && !IsServer(node)
                ? this with
                {
                    Revision = Revision + 1, Witness = node, PlannedWitness = PlannedWitness == node ? node : null,
                    Members = [.. Members, new Member(node, secret, sponsor, ChangedServers: true) { ChangedLayout = true, Term = Term }],
                }
                : throw new SetupException(Witness is null
                    ? "a witness needs a pair of two joined servers, and a third machine. See quorate status for what the pair lacks"
                    : $"the cluster has the witness {Witness}. To use another name, first run: quorate node remove {Witness}");
        }

        IReadOnlyList<string> servers = IsServer(node) ? Servers
            : Vacancies is [var vacant, ..] ? [.. Servers.Select(server => server == vacant ? node : server)]
            : Servers.Count < ServersWanted ? [.. Servers, node]
            : Servers;
        if (Witness is not null && servers.Count > 2)
        {
            throw new SetupException($"a third server takes the place of the witness. First run: quorate node remove {Witness}");
        }

        bool isPair = HasOwnEngines && servers.Count == 2 && (IsPair || Servers.Count == 1 || Members.Count == 0);
        bool changesServers = !servers.SequenceEqual(Servers);
        if (Broker is null && servers.DistinctBy(server => server.Contains('.')).Count() > 1)
        {
            throw new SetupException($"RabbitMQ needs all server names short or all fully qualified: {string.Join(", ", servers)}");
        }

        if ((servers.Count > 1 && DatabaseAccess.IsLocal(Secrets?.Database))
            || ((Members.Count > 0 || PlannedNodes.Count > 1) && Broker is not null && new Uri(Broker).IsLoopback))
        {
            throw new SetupException("the database or broker has a local address, which means a different server on each machine. "
                + "A cluster of several machines needs a host name in --database and --broker");
        }

        return this with
        {
            Revision = Revision + 1,
            Servers = servers,
            IsPair = isPair,
            PlannedWitness = isPair ? PlannedWitness : null,
            Vacancies = [.. Vacancies.Where(name => name != node && servers.Contains(name))],
            Members =
            [
                .. Members,
                new Member(node, secret, sponsor, changesServers) { ChangedLayout = changesServers && (isPair || IsPair), Term = Term },
            ],
        };
    }

    /// <summary>Gives a member's name and role to another machine. Returns this instance if that machine has them.</summary>
    public ClusterRecord Replace(string node, string secret, string sponsor) => Secrets.AreEqual(Get(node).Secret, secret) ? this
        : Members.Any(member => member.Secret == secret) ? throw new SetupException("this machine has joined under another name")
        : this with
        {
            Revision = Revision + 1,
            Members =
            [
                .. Members.Where(member => member.Name != node),
                new Member(node, secret, sponsor, ChangedServers: false)
                {
                    IsReplacement = true, Term = Term, Rotated = Rotation,
                    OtherSecret = Rotation == RotationStep.Trust ? Secrets.Derive(secret, "next secret") : null,
                },
            ],
        };

    /// <summary>Makes the second machine of a cluster with one server a server too. Returns this instance if it is one.</summary>
    public ClusterRecord Promote(string node, string secret, string sponsor) =>
        !Secrets.AreEqual(Get(node).Secret, secret)
            ? throw new SetupException($"another machine has joined as {node}; run this command on that machine")
        : IsServer(node) ? this
        : HasOwnEngines && Servers.Count == 1 && Members.Count == 2
            ? (Without(node) with { ServersWanted = ServersMax }).Admit(node, secret, sponsor)
            : throw new SetupException("--server needs a cluster of one server and one other node, with its own database and broker");

    /// <summary>Makes two servers of a layout for three a pair. Returns this instance if they are one.</summary>
    public ClusterRecord AsPair() => IsPair ? this
        : HasOwnEngines && Members.Count == 2 && JoinedServers() is [_, _] servers
            ? this with { Revision = Revision + 1, IsPair = true, Servers = servers, Vacancies = [] }
            : throw new SetupException(
                "a pair needs exactly two machines that are servers, with their own database and broker. "
                + "To make a node a server, run there: quorate join --server TOKEN");

    /// <summary>Returns this instance if it has them.</summary>
    public ClusterRecord WithStandbyBrokers() => HasStandbyBrokers ? this
        : HasOwnEngines && ServersWanted > 1 ? this with { Revision = Revision + 1, HasStandbyBrokers = true }
        : throw new SetupException("independent brokers need several servers that run their own database and broker");

    public ClusterRecord Without(string node) => this with
    {
        Revision = Revision + 1,
        Members = [.. Members.Where(member => member.Name != node)],
        Witness = Witness == node ? null : Witness,
        PlannedWitness = PlannedWitness == node ? null : PlannedWitness,
        Vacancies = IsServer(node) ? [.. Vacancies.Union([node])] : Vacancies,
    };

    /// <summary>All servers on a plain node, whose copy lists no other member.</summary>
    public string[] KnownServers() => JoinedServers() is [_, ..] joined ? joined : [.. Servers];

    [GeneratedRegex(@"\A[A-Za-z0-9]([A-Za-z0-9.-]{0,57}[A-Za-z0-9])?\z")]
    private static partial Regex HostName();
}
