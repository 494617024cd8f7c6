using System.Text.Json;
using Quorate.Contracts;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Service.Pair;

/// <summary>The files and the network of this server, for the <see cref="PairLoop"/>.</summary>
internal sealed class PairMachine(
    PairNames names, PeerFacts facts, PeerChannel channel, Forwarder[] routes, LocalMachine machine) : IPairMachine
{
    public const string StateDirectory = "/var/lib/quorate-pair";

    public const string StateFile = $"{StateDirectory}/state.json";
    private const string Armed = "armed";

    /// <summary>etcd allocates two files of 64 MB for its log.</summary>
    private const long BytesMin = 200 * EngineUnit.Megabyte;
    private static readonly TimeSpan DiskInterval = TimeSpan.FromSeconds(1);

    private readonly BootFlag _armed = new(Armed, machine);
    private readonly BootFlag _sure = new("sure", machine);
    private Moment? _sinceDisk;
    private (bool HasSpace, bool HasDatabase) _disk;

    public bool WasArmed { get => _armed.IsSet; set => _armed.IsSet = value; }

    public bool IsUnsure { get => !_sure.IsSet; set => _sure.IsSet = !value; }

    public bool IsUncompared => machine.Host.Exists(BootFiles.Uncompared);

    public bool IsBehind => machine.Host.Exists(BootFiles.Behind);

    public bool IsMaintenance => facts.IsMaintenance;

    public bool IsAlarmed => machine.Alarm.IsRaised;

    public bool HasSpace => ReadDisk().HasSpace;

    public bool HasDatabase => ReadDisk().HasDatabase;

    public PeerFencing Fencing => facts.Fencing;

    public QuorumTiming Timing => facts.Timing;

    public Incarnation? PeerIncarnation => facts.Incarnation;

    /// <summary>Without a file, a server that has etcd data is a member.</summary>
    public PairState ReadState() => machine.Store.Read<PairState>(StateFile)
        ?? (machine.Host.Exists(EngineUnit.Etcd.Directory) ? PairState.OfMember : PairState.OfNewcomer);

    /// <summary>In another layout the state does not follow etcd, so it must not be used again.</summary>
    public static void Forget(LocalMachine machine) => machine.Host.Delete(StateFile, $"{PairStatus.Directory}/{Armed}");

    /// <summary>No evidence is needed while the pair is being set up.</summary>
    public bool NeedsEvidence(ClusterRecord cluster) => machine.Host.Exists(StateFile) && cluster.JoinedServers().Length > 1;

    public void Save(PairState state) => machine.Host.Write(new(StateFile, MachineJson.Write(state), "root"));

    public void Record(CompletedFence fence) =>
        machine.Host.Write(new(PairStatus.FenceFile, JsonSerializer.Serialize(fence, PairFenceJson.Default.CompletedFence)));

    public PeerConfirmation TakeConfirmation()
    {
        if (machine.Host.Exists(PairStatus.RequestFile))
        {
            machine.Host.Delete(PairStatus.RequestFile);
            return PeerConfirmation.Fence;
        }

        if (machine.Host.Read(PairStatus.ConfirmationFile) is not { Length: > 0 } word)
        {
            return PeerConfirmation.None;
        }

        machine.Host.Delete(PairStatus.ConfirmationFile);
        if (DatabasePrograms.DataVersion(machine) is null)
        {
            Log($"cannot continue alone: {names.Self} has no copy of the database; start {names.Peer}");
            return PeerConfirmation.None;
        }

        return word == PairStatus.StartAlone ? PeerConfirmation.StartAlone : PeerConfirmation.PoweredOff;
    }

    public void Route(EtcdRoute target) => Array.ForEach(routes, route => route.Use(target switch
    {
        EtcdRoute.Local => new("127.0.0.1", Ports.Etcd),
        EtcdRoute.Peer => new(names.Peer, Ports.EtcdRoute),
        _ => null,
    }));

    public Task<PairReport?> AskPeerAsync(TimeSpan timeout, CancellationToken cancellation) => channel.AskAsync(timeout, cancellation);

    public async Task<Handicap?> FindHandicapAsync(CancellationToken cancellation) =>
        await RaceChecks.FindHandicapAsync(channel.LocalAddress, facts.Quorumd, new(machine.Host, cancellation))
            ?? (facts.IsDrained ? new("is drained") : null);

    public Task DiscardAsync(CancellationToken cancellation) =>
        DivergedCopy.DiscardAsync(mayHaveContinued: !IsUnsure, new(machine.Host, cancellation));

    public void Log(string text) => machine.Host.Log(LogEvent.Pair, text);

    private (bool HasSpace, bool HasDatabase) ReadDisk()
    {
        if (!(_sinceDisk?.Elapsed < DiskInterval))
        {
            _sinceDisk = machine.Mark();
            try
            {
                _disk.HasDatabase = DatabasePrograms.DataVersion(machine) is not null;

                // Fails on a file system that has become read-only.
                Directory.SetLastWriteTimeUtc(StateDirectory, DateTime.UtcNow);
                _disk.HasSpace = machine.Host.FreeBytes(EngineUnit.Etcd.Home) > BytesMin;
            }
            catch (Exception failure) when (Failure.IsExpected(failure))
            {
                _disk.HasSpace = false;
            }
        }

        return _disk;
    }
}
