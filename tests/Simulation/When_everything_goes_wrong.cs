using System.Globalization;
using Xunit.Abstractions;

namespace Quorate.Tests.Simulation;

/// <summary>A failure names its seed, and <c>./test --simulate --seeds 1 --from SEED --transcript</c> plays it again.</summary>
[Trait("Rule", "S1")]
[Trait("Rule", "S8")]
[Trait("Rule", "S9")]
[Trait("Rule", "S11")]
[Trait("Rule", "S12")]
[Trait("Rule", "S13")]
[Trait("Rule", "S14")]
[Trait("Rule", "S15")]
[Trait("Rule", "S16")]
[Trait("Rule", "S17")]
[Trait("Rule", "S18")]
[Trait("Rule", "S19")]
public sealed class When_everything_goes_wrong(ITestOutputHelper output)
{
    private const int FirstLevelSchedules = 20;
    private const int CommonSchedules = 80;
    private const int EventsLeast = 500;

    /// <summary>A change of the product gives seeds another course, so the search for a phrase continues with the next seeds.</summary>
    private const int FurtherSchedulesMax = 1_000;

    public static TheoryData<ulong> Families =>
    [
        1, Schedule.FirstSearchSeed, Schedule.FirstFailsafeSeed, Schedule.FirstFailoverSeed, Schedule.FirstWitnessSeed,
        Schedule.FirstPairSeed,
    ];

    [Theory]
    [MemberData(nameof(Families))]
    public void No_rule_is_violated(ulong firstSeed) => Play(firstSeed, FirstLevelSchedules);

    [Theory]
    [Trait("Level", "2")]
    [MemberData(nameof(Families))]
    public void Nor_in_the_next_schedules(ulong firstSeed) => Play(firstSeed + FirstLevelSchedules, CommonSchedules - FirstLevelSchedules);

    /// <summary>These schedules are several times as long as the others.</summary>
    [Fact]
    public void No_rule_is_violated_with_clones() => Play(Schedule.FirstCloneSeed, 20);

    [Fact]
    public void Nor_while_no_instance_has_a_score() => Play(1_500_041, 1, "its agent has set no promotion score");

    [Fact]
    public void Nor_while_a_node_with_a_fabric_device_waits_for_a_grant()
    {
        List<string> log = [];

        Assert.Empty(Scenarios.Scenario.Play("owner-dies-while-commits-outlast-the-lease", Mutation.None, log).Violations);
        Assert.Contains(log, line => line.Contains("failsafe permits no start", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Rule", "S6")]
    public void No_incident_of_whole_machines_is_made_worse() => Play(Schedule.FirstSiteSeed, 20);

    /// <summary>The phrases show that the schedules reach these situations at all.</summary>
    [Theory]
    [Trait("Level", "2")]
    [InlineData(
        1UL, 500, "power off (power loss)", "power off (fenced)", "its guard reboots it", "stands still", "cut off for", "Database: gone",
        "becomes Fenced: its guard has ended", "goes to the error queue", "quorum dissolved", "retrying (attempt 2)", "Failed",
        "is refused, epoch", "has left: all services", "left at its own request", "its disk is lost", "a second executor of this name",
        "b-1 becomes Live", "requested (fence", "s1-v2", "#1130: The database lost", "under leases that the database lost",
        "are not guaranteed to self-fence", "Success, era 2 begins", "migrated to n", "could not migrate it", "it may have migrated to",
        "frozen by an operator while", "unfrozen by an operator", "the service is frozen: once it is unfrozen",
        "is drained by an operator; moving to")]
    [InlineData(
        Schedule.FirstSearchSeed, 150, "moved by hand", "adopted on", "did not respond to the search in time", "cannot tell whether")]
    [InlineData(
        Schedule.FirstFailsafeSeed, 200, "Failsafe has ended", "replica set shrinks", "replica set cleared", "reports lease", "reports era",
        "replaced by a replica with a new ID", "alone reaches the database")]
    [InlineData(
        Schedule.FirstCloneSeed, 60, "primary:db demoted", "primary:db crashed", "the promotion lingers", "the demotion fails",
        "its promotion score is -1", "waiting for service:address to stop first",
        "service:reader runs", "service:site runs", "its lease expired")]
    [InlineData(
        Schedule.FirstFailoverSeed, 300, "Deleted its leader key", "not every standby is synchronous", "deleted less than", "is promoted",
        "is demoted", "retakes the leader key", "the leader key expires")]
    [InlineData(
        Schedule.FirstRepairSeed, 60, "restarting PostgreSQL", "replacing the data of PostgreSQL", "replacing the data of etcd",
        "becoming the primary instead", "was superseded")]
    [InlineData(Schedule.FirstPartialSeed, 30, "giving up the primary", "becoming the primary instead", "drops new", "is slow")]
    [InlineData(Schedule.FirstWitnessSeed, 300, "Deleted its leader key", "is promoted", "is demoted", "synchronous standbys to []")]
    [InlineData(
        Schedule.FirstPairSeed, 300, "power off (fenced)", "was not fenced", "has resigned", "has continued alone", "an operator confirmed",
        "this server is stopping", "which does not stream", "etcd has no majority", "allowing commits without")]
    [InlineData(
        Schedule.FirstSiteSeed, 60, "plan: Pair", "plan: Witness", "plan: Three", "is off: Fenced", "is off: ShutDown", "in vain",
        "maintenance is on", "requested (stop failure", "operator: confirms")]
    [InlineData(Schedule.FirstRideThroughSeed, 30, "plan: Pair", "plan: Witness", "plan: Three", "the switch restarts")]
    [InlineData(Schedule.FirstTermsSeed, 12, "has a lease of 600 ms", "has a lease of 6000 ms", "its watchdog resets it")]
    [InlineData(Schedule.FirstBrokenAgentSeed, 10, "is broken, and does no Status", "proves nothing", "Syntax error")]
    [InlineData(Schedule.FirstMiswiredSeed, 12, "a spare outlet", "switches the machine", "a service runs twice", "#1124")]
    [InlineData(Schedule.FirstUpkeepSeed, 16, "is rolled back", "has an older copy", "operator: replaces", "is starved")]
    [InlineData(Schedule.FirstHonestySeed, 26, "drain succeeds", "drain fails", "drill fails", "restart fails", "alert: Resolved")]
    [InlineData(
        Schedule.FirstEditSeed, 12, "is to add", "is to exchange", "is to redefine", "it kept running on", "which stops first",
        "it waits until", "stopped removed or changed resources", "it is no longer in the configuration")]
    [InlineData(
        Schedule.FirstSuccessorSeed, 12, "takes its prepared start", "begins without waiting for the database", "has not yet confirmed",
        "may have started it")]
    [InlineData(Schedule.FirstSuccessorSiteSeed, 12, "plan: Pair", "plan: Three", "takes its prepared start")]
    public void Nor_in_more_schedules(ulong firstSeed, int schedules, params string[] happenings) =>
        Play(firstSeed + CommonSchedules, schedules, happenings);

    [Theory]
    [InlineData(42UL)]
    [InlineData(Schedule.FirstRepairSeed)]
    [InlineData(Schedule.FirstCloneSeed)]
    [InlineData(Schedule.FirstSiteSeed)]
    [InlineData(Schedule.FirstUpkeepSeed)]
    [InlineData(Schedule.FirstEditSeed)]
    [InlineData(Schedule.FirstSuccessorSeed)]
    public void A_seed_gives_the_same_transcript_each_time(ulong seed)
    {
        using StringWriter first = new(CultureInfo.InvariantCulture);
        using StringWriter second = new(CultureInfo.InvariantCulture);

        Replay.PrintTranscript(first, seed, Mutation.None, hasSlowEvaluators: false);
        Replay.PrintTranscript(second, seed, Mutation.None, hasSlowEvaluators: false);

        Assert.Equal(first.ToString(), second.ToString());
    }

    private void Play(ulong firstSeed, int schedules, params string[] happenings)
    {
        Campaign campaign = new(Mutation.None, hasSlowEvaluators: false, happenings);

        campaign.Run(firstSeed, schedules, stopsAtFirst: false);
        while (campaign is { Missing.Count: > 0, Failed.Count: 0 } && campaign.Played < schedules + FurtherSchedulesMax)
        {
            campaign.Run(firstSeed + (ulong)campaign.Played, Environment.ProcessorCount, stopsAtFirst: false);
        }

        output.WriteLine($"{campaign.Played} schedules from {firstSeed}, of which {schedules} were planned");
        using StringWriter transcripts = new(CultureInfo.InvariantCulture);
        foreach (Outcome failed in campaign.Failed)
        {
            Replay.Print(transcripts, failed, Mutation.None, hasSlowEvaluators: false, isWhole: false);
        }

        Assert.True(campaign.Failed.Count == 0, transcripts.ToString());
        Assert.True(campaign.Played >= schedules);
        Assert.True(campaign.EventsLeast >= EventsLeast);
        Assert.Empty(campaign.Missing);
    }
}
