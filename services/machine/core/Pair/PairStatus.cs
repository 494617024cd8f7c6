namespace Quorate.Machine.Core.Pair;

/// <summary>The file in which quorate-pair shows its state. It is readable while the database is not.</summary>
/// <param name="Peer">The other server.</param>
internal sealed record PairStatus(string Peer)
{
    public const string Directory = "/run/quorate-pair";
    public const string Path = $"{Directory}/status.json";

    /// <summary>Written by <c>quorate fence ack</c>, with one of the next two words.</summary>
    public const string ConfirmationFile = $"{Directory}/confirmation";
    public const string PoweredOff = "powered-off";
    public const string StartAlone = "start-alone";

    /// <summary>Written by <c>quorate fence</c> to force an attempt to fence the peer.</summary>
    public const string RequestFile = $"{Directory}/fence-request";
    public const string FenceFile = $"{Directory}/fenced.json";

    /// <summary>Exists while <see cref="PeerPowerRules.MayReplicaFence"/> holds.</summary>
    public const string PermitFile = $"{Directory}/may-fence";

    /// <summary>The service rewrites the file every two seconds.</summary>
    public static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(20);

    /// <summary>This server may take over from its peer.</summary>
    public bool IsArmed { get; init; }

    /// <summary>This server is the only member of etcd.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The peer is the primary or its synchronous standby.</summary>
    public bool IsPeerInSync { get; init; }

    public bool OutlivesPeer { get; init; }

    public bool IsBrokerActive { get; init; }

    public bool PeerBrokerWorks { get; init; }

    /// <summary>Nothing commits until the peer returns or is known to be off.</summary>
    public bool AwaitsPeer { get; init; }

    public IReadOnlyList<PairProblem> Problems { get; init; } = [];

    /// <summary>Why the cluster stands still, and the next step.</summary>
    public string? Notice => AwaitsPeer && Problems is [.., var last] ? $"{last.Text}. {last.Remedy}." : null;
}
