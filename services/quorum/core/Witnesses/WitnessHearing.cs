using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Takeovers;

namespace Quorate.Quorum.Core.Witnesses;

/// <summary>When the witness last heard each machine, and which of a server's suspicions that confirms (rules S2, S16 and S19).</summary>
/// <remarks>A heartbeat and a briefing are both signs of life. A machine that this process has never heard is not called silent.</remarks>
internal sealed record WitnessHearing
{
    public static WitnessHearing Nothing { get; } = new();

    public QuorumTiming Timing { get; private init; } = QuorumTiming.For(QuorumTiming.TtlDefault);

    private BriefedTick? Tick { get; init; }

    private ImmutableSortedDictionary<NodeName, (Incarnation Incarnation, TimeSpan At)> Heartbeats { get; init; } =
        ImmutableSortedDictionary<NodeName, (Incarnation, TimeSpan)>.Empty;

    private ImmutableDictionary<NodeName, (TimeSpan At, TimeSpan SteadySince)> Briefings { get; init; } = [];

    public WitnessHearing WithHeartbeat(NodeHeartbeat heartbeat, TimeSpan now) =>
        this with { Heartbeats = Heartbeats.SetItem(heartbeat.Node, (heartbeat.Incarnation, now)) };

    public WitnessHearing WithBriefing(Briefing briefing, TimeSpan now)
    {
        NodeName server = new(briefing.Machine);
        TimeSpan since = Briefings.TryGetValue(server, out var last) && now - last.At <= Timing.BeatGap ? last.SteadySince : now;
        return this with
        {
            Briefings = Briefings.SetItem(server, (now, since)),
            Tick = briefing.Tick ?? Tick,
            Timing = briefing.Tick is { } tick ? QuorumTiming.For(tick.Ttl) : Timing,
        };
    }

    /// <inheritdoc cref="SilenceLog.FindSilent"/>
    public ImmutableArray<NodeSilence> FindSilent(TimeSpan now) =>
    [
        .. from heard in Heartbeats
           where now - heard.Value.At > Timing.HeartbeatInterval + Timing.TickInterval
           select new NodeSilence(heard.Key, heard.Value.Incarnation, (long)(now - heard.Value.At).TotalMilliseconds),
    ];

    /// <summary>The silence of the primary's whole machine. While that runs, its own replica reports on its database.</summary>
    public PrimarySilence? Confirm(string? primary, TimeSpan now) => primary is not null && Briefings.Keys
        .Where(server => primary.StartsWith($"{server}:", StringComparison.OrdinalIgnoreCase)).Max(LastSignOf) is { } sign
        ? new(primary, (long)(now - sign).TotalMilliseconds) : null;

    /// <summary>The witness's ballot beside that of the briefing, which was last given to <see cref="WithBriefing"/>.</summary>
    /// <remarks>Silence counts only while the asking server is heard without a gap. Otherwise the witness may be at fault.</remarks>
    public Ballot? Second(Briefing briefing, string voter, TimeSpan now)
    {
        if (briefing.Ballot is not { } asked || Tick is not { PermitsFence: true } tick || !Heartbeats.ContainsKey(asked.Node)
            || tick.Leases.FirstOrDefault(lease => lease.Node == asked.Node && lease.Incarnation == asked.Incarnation) is not { } target)
        {
            return null;
        }

        TimeSpan? since = new[] { LastSignOf(asked.Node), Briefings[new(briefing.Machine)].SteadySince }.Max();
        return new(asked.Node, asked.Incarnation, voter, asked.Digest)
        {
            IsCast = now - since >= target.Ttl + QuorumTiming.MarginFor(target.Ttl) + tick.PostFailDelay,
        };
    }

    private TimeSpan? LastSignOf(NodeName machine) => new TimeSpan?[]
    {
        Heartbeats.TryGetValue(machine, out var heartbeat) ? heartbeat.At : null,
        Briefings.TryGetValue(machine, out var briefing) ? briefing.At : null,
    }.Max();
}
