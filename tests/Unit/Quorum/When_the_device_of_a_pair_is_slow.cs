using System.Collections.Immutable;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S17")]
public sealed class When_the_device_of_a_pair_is_slow
{
    private static readonly PairSituation Whole =
        new(new("a", "b"), QuorumTiming.For(TimeSpan.FromSeconds(3)), PairState.OfMember with { HasAllCommits = true })
        {
            WasArmed = true, FenceDelay = TimeSpan.FromSeconds(5), RivalDelay = TimeSpan.Zero,
        };

    [Theory]
    [InlineData(0, 5, 20)]
    [InlineData(12, 10, 20)]
    [InlineData(0, 1, 2)]
    [InlineData(60, 0, 20)]
    public void No_command_is_sent_while_the_other_can_be_under_way(int first, int second, int offSeconds)
    {
        TimeSpan needed = TimeSpan.FromSeconds(SecondsFor(offSeconds, [1]));

        (int[] one, int[] other) = (Openings(first, second, needed), Openings(second, first, needed));

        Assert.Equal(Math.Min(first, second) * 10, first < second ? one[0] : other[0]);
        Assert.InRange(one.Min(at => other.Min(then => Math.Abs(at - then))), offSeconds * 10, 600);
    }

    [Fact]
    public void A_fast_device_changes_nothing() =>
        Assert.Equal(Openings(5, 0, TimeSpan.Zero), Openings(5, 0, TimeSpan.FromSeconds(SecondsFor(3, [1]))));

    [Fact]
    public void The_devices_of_a_method_add_up() => Assert.Equal(30, SecondsFor(10, [1, 2]));

    [Theory]
    [InlineData("""{"phase":0,"term":1}""", 0)]
    [InlineData("""{"phase":0,"term":1,"neededTurnSeconds":8}""", 8)]
    [InlineData("""{"phase":0,"term":1,"neededTurnSeconds":30}""", 30)]
    public void A_length_applies_once_the_peer_reports_it_too(string report, int seconds)
    {
        PairSituation own = Whole with { Peer = MachineJson.Read<PairReport>(report) };

        own = own with { State = FenceTurns.Agree(own, 30) };

        Assert.Equal((seconds, 30), (own.State.TurnSeconds, own.Report.NeededTurnSeconds));
    }

    [Fact]
    public void The_length_outlasts_a_restart_and_does_not_change_in_a_race()
    {
        PairState stored = Whole.State with { NeededTurnSeconds = 30, TurnSeconds = 30 };
        PairSituation restarted = Whole with { State = stored };
        PairSituation heard = restarted with { Peer = restarted.Report };

        Assert.Equal(stored, FenceTurns.Agree(restarted, 5));
        Assert.Equal(stored, FenceTurns.Agree(heard, null));
        Assert.Equal(stored, FenceTurns.Agree(heard with { PeerAge = TimeSpan.FromSeconds(1) }, 5));
    }

    [Fact]
    public void A_peer_that_is_off_is_taken_over_without_the_longer_wait()
    {
        PairSituation waiting = Whole with
        {
            State = Whole.State with { TurnSeconds = 30 }, Silence = Whole.SilenceMax + TimeSpan.FromSeconds(5),
        };

        Assert.Equal((false, true), (PeerPowerRules.ShouldFence(waiting), PeerPowerRules.ShouldLook(waiting)));
        Assert.True(PeerPowerRules.ShouldFence(waiting with { IsPeerOff = true }));
    }

    private static int SecondsFor(int offSeconds, int[] deviceCounts)
    {
        FenceDevice device = new("power", "fence_aws", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty);
        return FenceTurns.SecondsFor(
            deviceCounts.Select(count => new FenceMethod("1", [.. Enumerable.Repeat(device, count)])),
            _ => TimeSpan.FromSeconds(offSeconds));
    }

    /// <summary>In tenths of a second.</summary>
    private static int[] Openings(int own, int rival, TimeSpan needed) => [.. Enumerable.Range(0, 3_000).Where(tenth =>
        new FenceTurns(TimeSpan.FromSeconds(own), TimeSpan.FromSeconds(rival), needed).IsOpenAt(TimeSpan.FromSeconds(tenth / 10.0)))];
}
