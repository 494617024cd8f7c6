using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Takeovers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Observes silence without the database (rule S2).</summary>
internal interface ISilenceWitness
{
    /// <summary>Takes a valid heartbeat of a configured node, when it arrives.</summary>
    void Hear(NodeHeartbeat heartbeat);

    /// <inheritdoc cref="SilenceLog.Annotate"/>
    Reading Annotate(Reading reading);
}

/// <summary>Holds this replica's <see cref="SilenceLog"/>.</summary>
/// <param name="timing">Of this replica.</param>
/// <param name="options">Name this replica.</param>
/// <param name="primary">Returns the silence of the database primary; null while it responds.</param>
/// <param name="begun">The timestamp from which this replica's monotonic clock counts.</param>
/// <param name="time">The clock.</param>
internal sealed class SilenceWitness(
    ReplicaTiming timing, QuorateOptions options, Func<PrimarySilence?> primary, long begun, TimeProvider time) : ISilenceWitness
{
    private readonly Lock _gate = new();
    private volatile SilenceLog _log = new(timing.Current);

    public TimeSpan Now => time.GetElapsedTime(begun);

    public SilenceLog Log => _log;

    /// <inheritdoc cref="PeerReport.Ballot"/>
    public Ballot? Ballot { get; set; }

    /// <inheritdoc cref="PeerReport.Fences"/>
    public ImmutableArray<CompletedFence> Fences { get; set; } = [];

    /// <summary>The nodes that this replica or another is fencing without the database.</summary>
    public NodeName[] FindFenced() => [.. _log.FindFenced(Now), .. Ballot is { IsFencing: true } own ? [own.Node] : (NodeName[])[]];

    public void Hear(NodeHeartbeat heartbeat) => Change(log => log.WithHeartbeat(heartbeat, Now));

    public Reading Annotate(Reading reading) => Change(log => log.WithReading(reading)).Annotate(reading);

    public PeerReport Report() =>
        new(options.Replica, _log.FindSilent(Now), primary()) { Machine = options.Node, Ballot = Ballot, Fences = Fences };

    public void Take(int peer, PeerReport report, TimeSpan askedAt) => Change(log => log.WithReport(peer, report, askedAt, Now));

    public void Miss(int peer) => Change(log => log.WithoutReport(peer, Now));

    /// <summary>The address of the primary if it is silent for long enough to two replicas.</summary>
    public string? FindLostPrimary() =>
        primary() is { } own && !_log.WasJustIsolated(Now) && LeaderRelease.IsDue(own, _log.FindRecentReports(Now), timing.Current)
            ? own.Address : null;

    private SilenceLog Change(Func<SilenceLog, SilenceLog> change)
    {
        lock (_gate)
        {
            return _log = change(_log with { Timing = timing.Current });
        }
    }
}
