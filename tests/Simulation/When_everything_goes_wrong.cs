using System.Globalization;

namespace Quorate.Tests.Simulation;

/// <summary>Source: DESIGN 8.3. A failure names its seed, and <c>./test --simulate --seeds 1 --from SEED --transcript</c> plays it again.</summary>
[Trait("Rule", "S1")]
[Trait("Rule", "S8")]
[Trait("Rule", "S12")]
[Trait("Rule", "S13")]
[Trait("Rule", "S14")]
public sealed class When_everything_goes_wrong
{
    private const int Schedules = 2_000;
    private const int EventsLeast = 500;

    private static readonly string[] Happenings =
    [
        "power off (power loss)",
        "power off (fenced)",
        "its guard destroys it",
        "stands still",
        "cut off for",
        "Database: gone",
        "becomes Fenced: its guard has ended",
        "goes to the error queue",
        "quorum dissolved",
        "retrying (attempt 2)",
        "Failed",
        "refuses Start",
        "says goodbye",
        "left at its own request",
        "its disk is lost",
        "a second executor of this name",
        "b-1 becomes Live",
        "requested (fence",
        "as of version 2",
        "#1130: The database lost",
        "under leases that the database lost",
        "are not guaranteed to self-fence",
        "Success, era 2 begins",
        "(migrated to n", "could not migrate it", "it may have migrated to", "frozen by an operator while",
        "unfrozen by an operator", "the service is frozen: once it is unfrozen", "is drained by an operator; moving to",
    ];

    /// <summary>All schedules, played once for all tests that ask for them.</summary>
    private static readonly Lazy<Campaign> Played = new(() =>
    {
        Campaign campaign = new(Mutation.None, hasSlowEvaluators: false, Happenings);
        campaign.Run(from: 1, Schedules, stopsAtFirst: false);
        return campaign;
    });

    public static TheoryData<string> EveryHappening => [.. Happenings];

    [Fact]
    public void Nothing_runs_twice_no_epoch_goes_back_and_every_command_is_answered()
    {
        Campaign campaign = Played.Value;

        using StringWriter said = new(CultureInfo.InvariantCulture);
        foreach (Outcome failed in campaign.Failed)
        {
            Replay.Print(said, failed, Mutation.None, hasSlowEvaluators: false, isWhole: false);
        }

        Assert.True(campaign.Failed.Count == 0, said.ToString());
        Assert.Equal(Schedules, campaign.Played);
        Assert.True(campaign.EventsLeast >= EventsLeast);
    }

    /// <summary>Else a seed would be worth nothing.</summary>
    [Fact]
    public void A_seed_gives_the_same_transcript_each_time()
    {
        using StringWriter first = new(CultureInfo.InvariantCulture);
        using StringWriter second = new(CultureInfo.InvariantCulture);

        Replay.PrintTranscript(first, 42, Mutation.None, hasSlowEvaluators: false);
        Replay.PrintTranscript(second, 42, Mutation.None, hasSlowEvaluators: false);

        Assert.Equal(first.ToString(), second.ToString());
    }

    /// <summary>A property about what never happens in the schedules would prove nothing.</summary>
    [Theory]
    [MemberData(nameof(EveryHappening))]
    public void The_schedules_contain_it(string what) => Assert.DoesNotContain(what, Played.Value.Missing);
}
