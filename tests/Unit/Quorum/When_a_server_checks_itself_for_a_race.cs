using System.Net;
using Quorate.Cli.Setup;
using Quorate.Machine.Service.Pair;
using Quorate.Model.Configuration;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S17")]
public sealed class When_a_server_checks_itself_for_a_race
{
    [Fact]
    public void An_address_that_no_link_has_is_a_handicap()
    {
        Assert.Null(RaceChecks.FindLinkFault(null));
        Assert.Null(RaceChecks.FindLinkFault(IPAddress.Loopback));
        Assert.Equal("has lost its address 203.0.113.77", RaceChecks.FindLinkFault(IPAddress.Parse("203.0.113.77")));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(false, 1, "true", "false")]
    [InlineData(true, 2, "true", "false")]
    [InlineData(true, 1, "/no/such/program")]
    public async Task The_heuristics_must_reach_the_score(bool fails, int minScore, params string[] programs) =>
        Assert.Equal(fails, await FailsAsync(minScore, TimeSpan.FromMinutes(1), programs));

    [Fact]
    public async Task A_heuristic_that_hangs_fails() => Assert.True(await FailsAsync(1, TimeSpan.FromMilliseconds(100), ["sleep 600"]));

    private static Task<bool> FailsAsync(int minScore, TimeSpan timeout, string[] programs) => RaceChecks.FailsHeuristicsAsync(
        new(1, 1, minScore, [.. programs.Select(program => new Heuristic(program, 1, timeout, 1, timeout))]),
        new(SetupCommand.Host, default));
}
