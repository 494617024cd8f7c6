using System.Text.Json.Serialization;

namespace Quorate.Machine.Core.Layout;

/// <summary>The stored layout and credentials of an installation, from which each machine generates its files.</summary>
/// <remarks>
/// The property names are the JSON of cluster.json, of backups and of the setup port, so a record of any release must remain readable.
/// <see cref="ClusterRoles"/> queries a record, <see cref="ClusterChanges"/> revises it, and <see cref="ClusterSecrets"/> has its secrets.
/// </remarks>
internal sealed record ClusterRecord
{
    public const int ServersMax = 3;

    public long Revision { get; init; }

    public required string Name { get; init; }

    /// <summary>Orders the restores of a cluster, which keep its authority. It is 0 after init, which creates a new authority.</summary>
    public long Founding { get; init; }

    /// <summary>The certificate authority, in PEM. During a rotation it is followed by another, which is trusted too.</summary>
    public required string Authority { get; init; }

    /// <summary>Set by the first rotation, because the user names on an existing broker derive from it.</summary>
    public string? FirstAuthority { get; init; }

    public RotationStep Rotation { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IdentityStep Identities { get; init; }

    /// <summary>At <see cref="IdentityStep.Offered"/>, the plain nodes that do not yet use their limited credentials.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? Unconfirmed { get; init; }

    /// <summary>The witness had the present secrets in release 0.5.0. A rotation ends that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WitnessKnewSecrets { get; init; }

    /// <summary>In the witness's copy, which lacks the token and the secret from which it derives.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? MetricsTokenHash { get; init; }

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

    /// <summary>A witness was removed, and what it wrote may still be in etcd.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HadWitness { get; init; }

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

    /// <summary>The lease on the server that admitted the latest member. Only a joining machine and the witness use it.</summary>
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
}
