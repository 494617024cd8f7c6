using Quorate.Contracts;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Pair;

/// <summary>Copies what fencing needs from this server's database, which cannot be relied on when the peer is lost.</summary>
internal sealed class PeerFacts(PairNames names, IFenceAgents agents, LocalMachine machine)
{
    /// <summary>For a boot without the database. The file that init wrote may name devices that have been replaced.</summary>
    private const string Copy = $"{PairMachine.StateDirectory}/cluster.conf";

    private const string Query = """
        SELECT (SELECT incarnation FROM quorum_lease WHERE node = @peer AND state IN ('live', 'lost')),
            digest, CASE WHEN digest <> @digest THEN text END, (SELECT is_maintenance <> 0 FROM quorum_state),
            (SELECT drained FROM quorum_state)
        FROM quorum_configuration ORDER BY version DESC LIMIT 1
        """;

    /// <summary>An agent may be installed later than its device is configured.</summary>
    private static readonly TimeSpan ClassifyInterval = TimeSpan.FromSeconds(30);

    private readonly string _database = DatabaseAccess.WriterConnection(machine.Cluster, names.Self) + LocalMachine.Pooled;

    private readonly TimeSpan _rideThrough = TimeSpan.FromSeconds(machine.Cluster.RideThroughSeconds);
    private Moment? _sinceClassified;
    private readonly BootFlag _maintenance = new("maintenance", machine);
    private string _digest = "";
    private volatile PeerFencing _fencing = PeerFencing.None;
    private volatile PeerFencing _trusted = PeerFencing.None;
    private readonly PeerEvidence _evidence = new(names.Peer, machine);
    private readonly OffTimes _offTimes = new(names, machine);
    private ClusterNode? _peer;
    private volatile string? _incarnation;
    private volatile QuorumTiming _timing = QuorumTiming.For(MachineFiles.Lease(machine.Host.Read));

    public QuorumTiming Timing => _timing;

    public PeerFencing Fencing => _trusted;

    public bool IsMaintenance => _maintenance.IsSet;

    public bool IsDrained { get; private set; }

    public TieBreaker? Quorumd { get; private set; }

    public Incarnation? Incarnation => _incarnation is { } known ? new(known) : null;

    public async Task RefreshAsync()
    {
        if (_sinceClassified is null || (_fencing.Delay is null && _sinceClassified?.Elapsed > ClassifyInterval))
        {
            await ClassifyAsync(machine.Host.Read(Copy));
        }

        // Without the database, which quorate-repair reports, the facts that were read last remain.
        if (await machine.QueryAsync(_database, Query, ("peer", names.Peer), ("digest", _digest)).OrNullAsync()
            is not [[var incarnation, string digest, var changed, bool isMaintenance, string drained]])
        {
            return;
        }

        (_incarnation, _maintenance.IsSet) = ((string?)incarnation, isMaintenance);
        IsDrained = (MachineJson.Read<string[]>(drained) ?? []).Contains(names.Self);
        if (changed is string text)
        {
            await ClassifyAsync(text);
            machine.Host.Write(new(Copy, text, "root"));
            _digest = digest;
        }

        await _evidence.RefreshAsync(_database);
        await _offTimes.RefreshAsync(_database);
        _trusted = _offTimes.Complete(_evidence.Restrict(_fencing, _peer));
    }

    private async Task ClassifyAsync(string text)
    {
        _sinceClassified = machine.Mark();
        _timing = QuorumTiming.For(
            MachineFiles.Lease(path => path == MachinePaths.ClusterConf && text.Length > 0 ? text : machine.Host.Read(path)));
        ClusterConfiguration? active =
            text.Length > 0 ? ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration : null;
        Quorumd = active?.Quorum.TieBreaker;
        _peer = active?.FindNode(new(names.Peer));
        _fencing = _peer is { } peer && active?.FindNode(new(names.Self)) is { } self
                ? PeerFencing.Of(
                    await agents.MethodsOfAsync(peer with { KeepsOnLeaseLoss = true }, machine.Cancellation),
                    await agents.MethodsOfAsync(self with { KeepsOnLeaseLoss = true }, machine.Cancellation),
                    active.Nodes.IndexOf(peer) < active.Nodes.IndexOf(self), active.Fencing.PostFailDelay)
                    with { RideThrough = active.Fencing.RideThrough ?? _rideThrough }
                : PeerFencing.None;
        _trusted = _offTimes.Complete(_evidence.Restrict(_fencing, _peer));
    }
}
