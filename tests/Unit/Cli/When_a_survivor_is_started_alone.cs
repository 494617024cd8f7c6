using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Fence;
using Quorate.Contracts;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_a_survivor_is_started_alone
{
    private static readonly DateTimeOffset Now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly ClusterRecord Three = new()
    {
        Name = "test", Authority = "", RmtabPassword = "", Servers = ["a", "b", "c"], ServersWanted = 3, Revision = 3,
        Members = [new("a", "1", null, false), new("b", "2", "a", false), new("c", "3", "a", false)], Secrets = new("", "seed", null, null),
    };

    private static readonly ClusterRecord Forced = ForcedStart.Begin(Three, "a", ["b", "c"], Now);

    [Theory]
    [InlineData("b --force", true)]
    [InlineData("b c", false)]
    [InlineData("ack b", true)]
    [InlineData("ack b c --start-alone", true)]
    public void Only_an_acknowledgement_takes_several_nodes(string arguments, bool isValid) =>
        Assert.Equal(isValid, FenceCommand.Create().Parse(arguments).Errors.Count == 0);

    [Theory]
    [InlineData("b c", "a", "")]
    [InlineData("c", "a b", "")]
    [InlineData("b", "a", "c does not respond")]
    [InlineData("b c", "a c", "c responds")]
    [InlineData("a b c", "", "a responds")]
    [InlineData("b c x", "a", "x is not a member of cluster test")]
    public void Exactly_the_silent_servers_must_be_named(string named, string responding, string objection)
    {
        StartRequest request = new(Three, "a", named.Split(' ')) { Responding = responding.Split(' '), HasDatabase = true };

        Assert.Equal(objection, string.Concat(request.Objections().Select(text => text.Split(';')[0])));
    }

    [Fact]
    public void A_silent_witness_need_not_be_named()
    {
        ClusterRecord witnessed = Three with { IsPair = true, Servers = ["a", "b"], Witness = "c" };

        Assert.Empty(new StartRequest(witnessed, "a", ["b"]) { HasDatabase = true }.Objections());
    }

    [Fact]
    public void Only_the_survivor_with_the_newest_database_may_continue()
    {
        StartRequest request = new(Three, "a", ["c"])
        {
            Responding = ["a", "b"], HasDatabase = true, Positions = new Dictionary<string, long> { ["a"] = 7, ["b"] = 8 },
        };

        Assert.StartsWith("b may have newer data", Assert.Single(request.Objections()), StringComparison.Ordinal);
        Assert.Empty((request with { Self = "b" }).Objections());
        Assert.Single((request with { Self = "b", HasDatabase = false }).Objections());
    }

    [Fact]
    public void Of_two_starts_without_contact_the_later_wins_and_none_are_equal()
    {
        ClusterRecord earlier = ForcedStart.Begin(Three with { Revision = 900 }, "c", ["a", "b"], Now.AddSeconds(-3));

        Assert.True(Forced.Term > earlier.Term && Forced.Revision > earlier.Without("b").Revision);
        Assert.Distinct(Three.Servers.Select(server => ForcedStart.Begin(Three, server, [], Now).Term));
    }

    [Theory]
    [InlineData(-57)]
    [InlineData(500)]
    public void The_term_grows_with_a_wrong_clock(int years)
    {
        ClusterRecord next = ForcedStart.Begin(Forced, "a", ["b"], Now.AddYears(years));

        Assert.InRange(next.Term, Forced.Term + 1, ForcedStart.Begin(next, "a", ["b"], Now).Term - 1);
    }

    [Fact]
    public void A_machine_is_outdated_unless_it_has_followed_or_joined_later()
    {
        ClusterRecord received = JsonSerializer.Deserialize<ClusterRecord>(
            JsonSerializer.Serialize(Forced.Without("c").Admit("d", "4", "a"), MachineJson.Default.Options), MachineJson.Default.Options)!;

        Assert.NotNull(new TermStanding(received, new("b", "2"), false).Obstacle);
        Assert.Null(new TermStanding(received, new("b", "2") { Term = Forced.Term }, false).Obstacle);
        Assert.Null(new TermStanding(received, new("d", "4"), false).Obstacle);
    }

    [Fact]
    public void After_a_reboot_it_waits_for_another_machine_or_an_operator()
    {
        TermStanding booted = new(Forced, new("a", "1") { Term = Forced.Term, Phase = FounderPhase.Alone }, IsConfirmed: false);

        Assert.EndsWith("quorate fence ack b c --start-alone", booted.Obstacle?.Advice, StringComparison.Ordinal);
        Assert.Null((booted with { IsConfirmed = true }).Obstacle);
        Assert.Null((booted with { Cluster = Forced.Without("b").Without("c") }).Obstacle);
    }

    [Fact]
    public void Only_the_writer_gets_a_new_password()
    {
        Assert.Contains(Three.RequireSecrets().For("quorate_writer"), DatabaseAccess.WriterConnection(Three), StringComparison.Ordinal);
        Assert.NotEqual(DatabaseAccess.WriterConnection(Three), DatabaseAccess.WriterConnection(Forced));
        Assert.Equal(DatabaseAccess.SuperuserConnection(Three, "a"), DatabaseAccess.SuperuserConnection(Forced, "a"));
    }

    [Fact]
    public async Task One_refusal_among_several_acknowledgements_is_the_result()
    {
        CommandReply reply = await FenceCommand.SendEachAsync(["b", "c"], new() { RequestId = "r" }, (node, request) => Task.FromResult(
            new CommandReply { Result = node.Value == "b" ? ResultCode.Invalid : ResultCode.Success, Reasons = [$"{request.RequestId}"] }));

        Assert.Equal(ResultCode.Invalid, reply.Result);
        Assert.Equal(["r-b", "r-c"], reply.Reasons);
    }
}
