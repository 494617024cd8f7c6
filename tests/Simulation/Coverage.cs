using System.Collections.Frozen;

namespace Quorate.Tests.Simulation;

/// <summary>Which broken rules nothing notices, because a second protection holds alone; and which break several protections at once.</summary>
internal static class Coverage
{
    private static readonly FrozenDictionary<Mutation, Mutation[]> Parts = new Dictionary<Mutation, Mutation[]>
    {
        [Mutation.EvaluationUnguarded] = [Mutation.EvaluationUnlocked, Mutation.TokenUnchecked],
        [Mutation.WitnessReleaseKeepsSync] = [Mutation.ReleaseKeepsSync],
        [Mutation.ArmedAcrossBoot] = [Mutation.BootWithoutEvidence],
        [Mutation.CommandsForgotten] = [Mutation.InboxForgotten, Mutation.CommandTakenAgain],
    }.ToFrozenDictionary();

    /// <summary>What covers a rule once more, in words; null for a rule that the simulation has to see broken.</summary>
    public static string? SecondOf(Mutation mutation) => mutation switch
    {
        Mutation.EvaluationUnlocked => "the token: of two evaluators the later one alone applies its plan",
        Mutation.InboxForgotten => "each receiver: epochs, sequences, and the look at the command's row",
        Mutation.CommandTakenAgain => "the inbox, and that a second copy is sent only when the first is probably lost",
        Mutation.AnswerUnchecked => "a journey that has ended names no command any more",
        _ => null,
    };

    /// <summary>The first seed whose schedule can notice this mutation.</summary>
    public static ulong FirstSeed(this Mutation broken) =>
        broken is Mutation.SearchFindsNothing ? Schedule.FirstSearchSeed
        : broken is >= Mutation.PromotionBeforeFencing and <= Mutation.FollowerStopsLast ? Schedule.FirstCloneSeed
        : broken is Mutation.FencesOutOfTurn ? Schedule.FirstSiteSeed + 36_000 // Few schedules let two commands cross.
        : broken is Mutation.FenceOrderForgotten ? Schedule.FirstSiteSeed + 4_500
        : broken is Mutation.WitnessNotAsked ? Schedule.FirstSiteSeed
        : broken >= Mutation.NeverTakesOver ? Schedule.FirstSuccessorSeed
        : broken >= Mutation.GivenUpIgnored ? Schedule.FirstEditSeed
        : broken >= Mutation.RollingUnchecked ? Schedule.FirstHonestySeed
        : broken >= Mutation.PromotedUncompared ? Schedule.FirstUpkeepSeed
        : broken is Mutation.SignOfLifeIgnored or Mutation.FencedNodeWaits ? Schedule.FirstMiswiredSeed
        : broken is Mutation.ExitStatusIsProof ? Schedule.FirstBrokenAgentSeed
        : broken is Mutation.LateLinkIsLost ? Schedule.FirstRideThroughSeed
        : broken >= Mutation.RebuildWithoutPrimary ? Schedule.FirstRepairSeed
        : broken >= Mutation.BootWithoutEvidence ? Schedule.FirstSiteSeed
        : broken is Mutation.WitnessReleaseKeepsSync ? Schedule.FirstWitnessSeed
        : broken is >= Mutation.ArmedAcrossBoot and <= Mutation.EtcdLeftRunning ? Schedule.FirstPairSeed
        : broken is >= Mutation.NeverReleases and <= Mutation.LeaderKeyOverwritten ? Schedule.FirstFailoverSeed
        : broken is >= Mutation.NeverExtends and <= Mutation.OldVersionFencesByTime ? Schedule.FirstFailsafeSeed : 1;

    /// <summary>True where breaking the one breaks the other.</summary>
    public static bool Includes(this Mutation broken, Mutation rule) => broken == rule || (Parts.TryGetValue(broken, out Mutation[]? parts) && parts.Contains(rule));

    /// <summary>
    /// True where evaluators take their time between planning and applying, so that what they planned for has often moved by then. Only where
    /// a look at exactly that is left out: it would make every other schedule longer for nothing.
    /// </summary>
    public static bool HasSlowEvaluators(this Mutation broken) => broken is Mutation.TokenUnchecked or Mutation.VersionUnchecked;
}
