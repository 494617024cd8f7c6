using System.Globalization;

namespace Quorate.Tests.Simulation.Failsafe;

[Trait("Rule", "S15")]
public sealed class When_failsafe_is_simulated
{
    private const int Schedules = 400;

    [Fact]
    public void No_service_runs_twice_and_a_database_outage_costs_no_lease()
    {
        Campaign campaign = new(
            Mutation.None, hasSlowEvaluators: false,
            "leaves failsafe", "replica set shrinks", "replica set cleared", "reports lease", "reports era", "failsafe permits no start",
            "time_fencing_needs_an_upgraded_replica", "replaced by a replica with a new ID", "alone reaches the database");

        campaign.Run(Schedule.FirstFailsafeSeed, Schedules, stopsAtFirst: false);

        using StringWriter transcripts = new(CultureInfo.InvariantCulture);
        foreach (Outcome failed in campaign.Failed)
        {
            Replay.Print(transcripts, failed, Mutation.None, hasSlowEvaluators: false, isWhole: false);
        }

        Assert.True(campaign.Failed.Count == 0, transcripts.ToString());
        Assert.Empty(campaign.Missing);
    }
}
