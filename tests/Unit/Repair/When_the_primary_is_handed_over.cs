using System.Text.Json.Nodes;
using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_the_primary_is_handed_over
{
    private const string Replicated = "leader:running sync_standby:streaming sync_standby:running";

    [Theory]
    [InlineData(Replicated)]
    [InlineData("leader:running replica:streaming sync_standby:streaming")]
    public void It_is_stopped_if_two_standbys_run(string members) => Assert.Equal((PrimaryMove.Stop, null), Decide(members));

    [Theory]
    [InlineData("sync_standby:streaming leader:running sync_standby:streaming")]
    [InlineData("leader:running replica:streaming replica:streaming")]
    [InlineData("leader:running sync_standby:streaming replica:stopped")]
    [InlineData("leader:running sync_standby:streaming")]
    public void Nothing_happens_unless_the_others_can_commit_in_its_place(string members) =>
        Assert.Equal(PrimaryMove.None, Decide(members).Move);

    [Fact]
    public void A_server_that_was_dropped_as_a_synchronous_standby_does_not_count() => Assert.Equal(
        PrimaryMove.None,
        Decide("leader:running replica:running sync_standby:running", new() { ["synchronous_node_count"] = 2 }).Move);

    [Fact]
    public void A_paused_Patroni_is_left_alone() =>
        Assert.Equal(PrimaryMove.None, Decide(Replicated, new() { ["primary_start_timeout"] = 0, ["pause"] = true }).Move);

    [Fact]
    public void Patroni_switches_over_if_it_would_restart_a_stopped_primary() =>
        Assert.Equal((PrimaryMove.Switchover, null), Decide(Replicated, new() { ["primary_start_timeout"] = 30 }));

    [Fact]
    public void A_drained_server_does_not_get_it()
    {
        Assert.Equal((PrimaryMove.Switchover, "c"), Decide(Replicated, null, "a", "b"));
        Assert.Equal(PrimaryMove.None, Decide(Replicated, null, "a", "b", "c").Move);
    }

    /// <summary>The members are a, b and c, each as ROLE:STATE. The decision is a's.</summary>
    private static (PrimaryMove Move, string? Candidate) Decide(string members, JsonObject? settings = null, params string[] avoided) =>
        PrimaryMoves.Decide(
            "a",
            [.. members.Split(' ').Select(member => member.Split(':')).Select((fields, index) =>
                new JsonObject { ["name"] = "abc"[index].ToString(), ["role"] = fields[0], ["state"] = fields[1] })],
            settings ?? new() { ["primary_start_timeout"] = 0 }, avoided);
}
