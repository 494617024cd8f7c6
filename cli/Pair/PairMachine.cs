using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Quorate.Cli.Fence;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;
using Quorate.Contracts;
using Quorate.Hosting.Files;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Service.Pair;

namespace Quorate.Cli.Pair;

/// <summary>The files and the network of this server, for the <see cref="PairLoop"/>.</summary>
internal sealed class PairMachine(PairNames names, PeerFacts facts, PeerChannel channel, Forwarder route) : IPairMachine
{
    public const string StateDirectory = "/var/lib/quorate-pair";
    public const string FenceFile = $"{PairStatus.Directory}/fenced.json";

    /// <summary>Exists while <see cref="PeerPowerRules.MayReplicaFence"/> holds.</summary>
    public const string PermitFile = $"{PairStatus.Directory}/may-fence";

    private const string StateFile = $"{StateDirectory}/state.json";
    private const string Armed = "armed";

    /// <summary>etcd allocates two files of 64 MB for its log.</summary>
    private const long BytesMin = 200 * MachineChecks.Megabyte;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private static readonly TimeSpan DiskInterval = TimeSpan.FromSeconds(1);

    private readonly BootFlag _armed = new(Armed);
    private readonly BootFlag _sure = new("sure");
    private Stopwatch? _sinceDisk;
    private (bool HasSpace, bool HasDatabase) _disk;

    public bool WasArmed { get => _armed.IsSet; set => _armed.IsSet = value; }

    public bool IsUnsure { get => !_sure.IsSet; set => _sure.IsSet = !value; }

    public bool IsMaintenance => facts.IsMaintenance;

    public bool HasSpace => ReadDisk().HasSpace;

    public bool HasDatabase => ReadDisk().HasDatabase;

    public PeerFencing Fencing => facts.Fencing;

    public QuorumTiming Timing => facts.Timing;

    public Incarnation? PeerIncarnation => facts.Incarnation;

    /// <summary>Without a file, a server that has etcd data is a member.</summary>
    public static PairState ReadState() => MachineStore.Read<PairState>(StateFile)
        ?? (Directory.Exists(EngineUnit.Etcd.Directory) ? PairState.OfMember : PairState.OfNewcomer);

    /// <summary>In another layout the state does not follow etcd, so it must not be used again.</summary>
    public static void Forget() =>
        Array.ForEach([.. new[] { StateFile, $"{PairStatus.Directory}/{Armed}" }.Where(File.Exists)], File.Delete);

    /// <summary>No evidence is needed while the pair is being set up, or after an upgrade of the running service.</summary>
    public static bool NeedsEvidence(ClusterRecord cluster) =>
        File.Exists(StateFile) && cluster.JoinedServers().Length > 1 && !File.Exists(PeerFacts.VolatileCopy);

    public void Save(PairState state) =>
        DurableFile.Replace(StateFile, JsonSerializer.SerializeToUtf8Bytes(state, MachineStore.Json), Private);

    public void Record(PairFence fence) => Publish(FenceFile, JsonSerializer.Serialize(fence));

    /// <summary>Writes a file that other users may read.</summary>
    public static void Publish(string path, string text) =>
        DurableFile.Replace(path, Encoding.UTF8.GetBytes(text), Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead);

    public PeerConfirmation TakeConfirmation()
    {
        if (File.Exists(PeerFence.RequestFile))
        {
            File.Delete(PeerFence.RequestFile);
            return PeerConfirmation.Fence;
        }

        if (MachineStore.ReadOrEmpty(PairStatus.ConfirmationFile) is not { Length: > 0 } word)
        {
            return PeerConfirmation.None;
        }

        File.Delete(PairStatus.ConfirmationFile);
        if (DatabasePrograms.DataVersion() is null)
        {
            Log($"cannot continue alone: {names.Self} has no copy of the database; start {names.Peer}");
            return PeerConfirmation.None;
        }

        return word == PairStatus.StartAlone ? PeerConfirmation.StartAlone : PeerConfirmation.PoweredOff;
    }

    public void Route(EtcdRoute target) => route.Use(target switch
    {
        EtcdRoute.Local => new("127.0.0.1", Ports.Etcd),
        EtcdRoute.Peer => new(names.Peer, Ports.EtcdRoute),
        _ => null,
    });

    public Task<PairReport?> AskPeerAsync(TimeSpan timeout, CancellationToken cancellation) => channel.AskAsync(timeout, cancellation);

    public async Task<string?> FindHandicapAsync(CancellationToken cancellation) =>
        facts.IsDrained ? "is drained" : await RaceChecks.FindHandicapAsync(channel.LocalAddress, facts.Quorumd, cancellation);

    public Task DiscardAsync(CancellationToken cancellation) => DivergedCopy.DiscardAsync(mayHaveContinued: !IsUnsure, cancellation);

    public void Log(string text) => RepairLog.Write(RepairLog.Warning, text);

    private (bool HasSpace, bool HasDatabase) ReadDisk()
    {
        if (!(_sinceDisk?.Elapsed < DiskInterval))
        {
            _sinceDisk = Stopwatch.StartNew();
            try
            {
                _disk.HasDatabase = DatabasePrograms.DataVersion() is not null;

                // Fails on a file system that has become read-only.
                Directory.SetLastWriteTimeUtc(StateDirectory, DateTime.UtcNow);
                _disk.HasSpace = MachineChecks.FreeBytes(EngineUnit.Etcd) > BytesMin;
            }
            catch (Exception failure) when (SetupException.IsExpected(failure))
            {
                _disk.HasSpace = false;
            }
        }

        return _disk;
    }
}
