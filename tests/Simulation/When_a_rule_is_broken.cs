using Xunit.Abstractions;

namespace Quorate.Tests.Simulation;

[Trait("Level", "2")]
public sealed class When_a_rule_is_broken(ITestOutputHelper output)
{
    private const int Schedules = 4_000;

    /// <summary>Seeds that spare a long search. If one is outdated, the search runs, and the output names a new one.</summary>
    private static readonly Dictionary<Mutation, ulong> KnownSeeds = new()
    {
        [Mutation.AcknowledgedByName] = 62,
        [Mutation.ArbiterForgets] = 14,
        [Mutation.MembershipUnchecked] = 121,
        [Mutation.VersionUnchecked] = 8,
        [Mutation.DeadlineDoneWhenPublished] = 13,
        [Mutation.RowsUnlocked] = 32,
        [Mutation.RestartSkipsWait] = 1_000_022,
        [Mutation.NewSetAlone] = 1_000_065,
        [Mutation.ExtendedNodeIsSilent] = 1_000_030,
        [Mutation.RefusalIgnored] = 1_000_077,
        [Mutation.ReleaseUncompared] = 2_000_178,
        [Mutation.FenceOrderForgotten] = 5_004_600,
        [Mutation.WitnessNotAsked] = 5_000_011,
        [Mutation.FencesOutOfTurn] = 5_036_239,
        [Mutation.LateLinkIsLost] = 6_000_001,
        [Mutation.SlowIsBroken] = 9_000_005,
        [Mutation.PromotedUncompared] = 9_000_017,
        [Mutation.EndedBeforeStatus] = 12_000_008,
        [Mutation.AnySession] = 12_000_031,
        [Mutation.LostSuccessorCleared] = 12_000_005,
        [Mutation.MemoryJournalLost] = 12_000_370,
        [Mutation.TakenStartIgnored] = 12_000_026,
        [Mutation.EarlyWithdrawalForgotten] = 12_000_001,
        [Mutation.GivenUpIgnored] = 11_000_005,
        [Mutation.OldNameReleasedFirst] = 11_000_005,
        [Mutation.ChangeNotApplied] = 11_000_006,
    };

    public static TheoryData<string> EveryMutation =>
        [.. Enum.GetValues<Mutation>().Where(each => each != Mutation.None && Coverage.SecondOf(each) is null).Select(each => $"{each}")];

    [Theory]
    [MemberData(nameof(EveryMutation))]
    public void The_simulation_detects_it(string mutation)
    {
        Mutation broken = Enum.Parse<Mutation>(mutation);

        (string? detectedBy, string detail) =
            KnownSeeds.TryGetValue(broken, out ulong seed) && MutationTable.Detect(broken, budget: 1, seed) is (not null, _) known
                ? known : MutationTable.Detect(broken, Schedules);
        output.WriteLine(detail);

        Assert.True(detectedBy is not null, detail);
    }
}
