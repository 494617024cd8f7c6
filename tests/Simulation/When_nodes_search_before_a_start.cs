using System.Globalization;

namespace Quorate.Tests.Simulation;

[Trait("Rule", "S9")]
public sealed class When_nodes_search_before_a_start
{
    private const int Schedules = 400;

    [Fact]
    public void Nothing_runs_twice_and_every_service_runs_in_the_end()
    {
        string[] happenings = ["moved by hand", "adopted on", "did not respond to the search in time", "cannot tell whether"];
        Campaign campaign = new(Mutation.None, hasSlowEvaluators: false, happenings);

        campaign.Run(Schedule.FirstSearchSeed, Schedules, stopsAtFirst: false);

        using StringWriter said = new(CultureInfo.InvariantCulture);
        foreach (Outcome failed in campaign.Failed)
        {
            Replay.Print(said, failed, Mutation.None, hasSlowEvaluators: false, isWhole: false);
        }

        Assert.True(campaign.Failed.Count == 0, said.ToString());
        Assert.Empty(campaign.Missing);
    }
}
