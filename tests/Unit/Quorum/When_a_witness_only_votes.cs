using Quorate.Contracts.V1;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Takeovers;
using Quorate.Quorum.Core.Witnesses;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S20")]
public sealed class When_a_witness_only_votes
{
    /// <summary>Ttl, margin, stop deadline and watchdog time.</summary>
    private const int Wait = 1_800;

    private static readonly LeaseRow Row = Cluster.Leased("b", "one", 1) with { FailsafeReplicas = ReplicaSet.Of("a", "b", "w") };
    private static readonly NodeHeartbeat Heartbeat = Cluster.Beat("b", "one", 2);
    private static readonly string Subject = FailsafeReport.SubjectOf(Row.Node, Row.Incarnation);
    private static readonly WitnessReport Greeting = new("w", "session", [], []);
    private static readonly PeerReport Own = new("quorum-a", []) { Machine = "a" };
    private static readonly BriefedTick Live = TickOf(Cluster.Quorate, Row);
    private static readonly BriefedTick Lost = TickOf(Cluster.Quorate, Row.As(LeaseState.Lost));
    private static readonly BriefedTick Restored = TickOf(Cluster.Quorate with { IsTrusted = false, Sequence = 9 }, Row);

    [Fact]
    public void It_votes_only_for_a_lease_that_a_server_has_named_as_open()
    {
        BriefedTick[] closing = [Lost, Restored, TickOf(Cluster.Inquorate, Row), TickOf(Cluster.Quorate, Row.As(LeaseState.Fenced))];

        Assert.Equal((TimeSpan.Zero, Row.Ttl), (VoteAfter(), VoteAfter(Live)));
        Assert.All(closing, tick => Assert.Equal(TimeSpan.Zero, VoteAfter(Live, tick)));
    }

    [Fact]
    public void A_late_briefing_reopens_nothing()
    {
        Assert.Equal((TimeSpan.Zero, TimeSpan.Zero), (VoteAfter(Lost, Live), VoteAfter(Restored, Live)));
        Assert.Equal(Row.Ttl, VoteAfter(Restored, TickOf(Cluster.Quorate with { Era = 2 }, Row)));
    }

    [Theory]
    [InlineData(5_000, 5_000 + Wait - 1, false)]
    [InlineData(5_000, 5_000 + Wait, true)]
    [InlineData(null, Wait - 1, false)]
    [InlineData(null, Wait, true)]
    public void It_reports_after_waiting_since_its_last_vote_or_its_start(int? voted, int now, bool isDue)
    {
        WitnessLedger ledger = WitnessLedger.Empty.WithTick(Live);
        ledger = voted is { } at ? ledger.Extend(Heartbeat, At(at)).Next : ledger;

        Assert.Equal(isDue ? [Subject] : [], ledger.WithTick(Lost).FindReports(Lost, At(now)).ToList());
        Assert.Equal(isDue ? ["era 1"] : [], ledger.WithTick(Restored).FindReports(Restored, At(now)).ToList());
    }

    [Fact]
    public void A_new_process_is_told_only_what_was_read_after_its_start()
    {
        WitnessStanding restarted = WitnessStanding.None.WithReport(Greeting, At(0)).WithReport(Greeting with { Session = "new" }, At(100));

        Assert.Null(After(restarted, 50, Cluster.Quorate, Row).Brief(Own, At(200)).Tick);
        Assert.Equal("new", After(restarted, 150, Cluster.Quorate, Row).Brief(Own, At(200)).Tick?.Session);
    }

    [Theory]
    [InlineData("w", LeaseState.Lost, 1)]
    [InlineData("w", LeaseState.Live, 0)]
    [InlineData("a", LeaseState.Lost, 0)]
    [InlineData("unknown", LeaseState.Lost, 0)]
    public void A_server_stores_only_the_reports_that_it_asked_for(string id, LeaseState state, int stored)
    {
        WitnessStanding standing = WitnessStanding.None.WithReport(Greeting with { Id = id, Subjects = [Subject, "era 1"] }, At(0));

        Assert.Equal(stored, After(standing, 100, Cluster.Quorate, Row.As(state)).FindReports([]).Count());
    }

    [Theory]
    [InlineData(10_000, 10_000)]
    [InlineData(60_000, 45_100)]
    public void Its_votes_delay_the_loss_of_a_node_by_the_bus_grace_at_most(int voted, int counted)
    {
        WitnessStanding standing = After(WitnessStanding.None.WithReport(Greeting, At(0)), 100, Cluster.Quorate, Row)
            .WithReport(Greeting with { Extensions = [new(Row.Node, Row.Incarnation, long.MinValue)] }, At(voted));

        Reading reading = standing.Annotate(Cluster.Read(voted, Cluster.Quorate, Row), Cluster.Timing.BusGrace);

        Assert.Equal(At(counted), reading.ExtendedAt[Row.Node]);
    }

    [Fact]
    public void It_cannot_make_a_running_server_distrust_the_database()
    {
        WitnessStanding standing = WitnessStanding.None.WithReport(Greeting with { Position = new ArbiterSight(1, 7, 1).ToPoint() }, At(0));

        standing = standing.WithReport(Greeting with { Position = new ArbiterSight(9, 9, 9).ToPoint() }, At(100));

        Assert.Equal(new ArbiterSight(1, 7, 1), standing.Remembered);
    }

    [Fact]
    public void A_server_takes_no_fence_from_it()
    {
        Ballot ballot = new(Row.Node, Row.Incarnation, "w", "digest") { IsCast = true };
        PeerReport forged = new("w", [])
        {
            Machine = "b", Ballot = ballot with { CanFence = true, IsFencing = true },
            Fences = [new(Row.Node, Row.Incarnation, "forged", []) { IsVoted = true }],
        };

        PeerReport taken = forged.AsVote();

        Assert.Equal(("", ballot, 0), (taken.Machine, taken.Ballot, taken.Fences.Length));
    }

    [Theory]
    [InlineData(0, 1_000, false, false)]
    [InlineData(0, 1_200, false, true)]
    [InlineData(600, 1_200, false, false)]
    [InlineData(0, 1_200, true, false)]
    public void It_seconds_a_fence_after_a_lease_in_which_it_heard_only_the_asking_server(int from, int to, bool isLocked, bool isCast)
    {
        Briefing briefing = new("a")
        {
            Tick = TickOf(Cluster.Quorate with { IsLocked = isLocked }, Row), Ballot = new(Row.Node, Row.Incarnation, "a", "digest"),
        };
        WitnessHearing hearing = WitnessHearing.Nothing.WithHeartbeat(Heartbeat, At(0));
        for (int now = from; now <= to; now += 200)
        {
            hearing = hearing.WithBriefing(briefing, At(now));
        }

        Assert.Equal(isCast, hearing.Second(briefing, "w", At(to))?.IsCast == true);
    }

    [Fact]
    public void The_primary_is_silent_to_it_since_the_last_sign_of_that_machine()
    {
        WitnessHearing hearing = WitnessHearing.Nothing.WithBriefing(new("b"), At(0)).WithHeartbeat(Heartbeat, At(500));

        Assert.Equal(new PrimarySilence("b:5442", 1_500), hearing.Confirm("b:5442", At(2_000)));
        Assert.Null(hearing.Confirm("bb:5442", At(2_000)));
    }

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static TimeSpan VoteAfter(params BriefedTick[] ticks) =>
        ticks.Aggregate(WitnessLedger.Empty, (ledger, tick) => ledger.WithTick(tick)).Extend(Heartbeat, At(0)).Ttl;

    private static BriefedTick TickOf(ArbiterState arbiter, LeaseRow row) =>
        After(WitnessStanding.None.WithReport(Greeting, At(0)), 100, arbiter, row).Brief(Own, At(100)).Tick
        ?? throw new InvalidOperationException("the briefing has no tick");

    private static WitnessStanding After(WitnessStanding standing, int now, ArbiterState arbiter, LeaseRow row)
    {
        Reading reading = Cluster.Read(now, arbiter, row);
        return standing.WithReading(reading, new FailsafeLedger("a", []).WithReading(reading), default, Cluster.Timing.Ttl, TimeSpan.Zero);
    }
}
