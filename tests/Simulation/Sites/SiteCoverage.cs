using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Sites;

/// <summary>Shortens the search for a mutation of whole machines, by skipping the plans that are unlikely to use the broken rule.</summary>
internal static class SiteCoverage
{
    public static bool Exercises(ulong seed, Mutation broken) =>
        seed is < Schedule.FirstSiteSeed or >= Schedule.FirstUpkeepSeed || Exercises(SitePlan.Draw(new Chance(seed)), broken);

    private static bool Exercises(SitePlan plan, Mutation broken) => plan.HasDevices && broken switch
    {
        Mutation.BootWithoutEvidence => plan is { Layout: Layout.Pair, Acknowledges: true }
            && StartsWith(plan, Disturbance.ShutdownOfAll, Disturbance.CableCut) && plan.Steps[0].Machine == plan.ShutdownOrder[^1],
        Mutation.FencesOutOfTurn => plan is { Layout: Layout.Pair, DeviceMilliseconds: >= 2_000, DeviceFailuresPerThousand: >= 300 }
            && StartsWith(plan, Disturbance.CableCut),
        Mutation.PairIgnoresMaintenance => plan.Layout == Layout.Pair && StartsWith(plan, Disturbance.Maintenance, Disturbance.CableCut),
        Mutation.HandicapIgnored => plan.Layout == Layout.Pair && StartsWith(plan, Disturbance.CarrierLoss),
        Mutation.LastDatabaseFenced => plan is { Layout: Layout.Three, Forces: false } && FencesDuringAbsence(plan),
        Mutation.ServersFencedTogether => StartsWith(plan, Disturbance.FailedStop, Disturbance.FailedStop),
        Mutation.PowerOnNeedsDatabase => plan is { Layout: not Layout.Pair, Forces: true } && FencesDuringAbsence(plan),
        Mutation.FenceOrderForgotten => plan.Layout == Layout.Pair && StartsWith(plan, Disturbance.Fence, Disturbance.PowerLoss),
        Mutation.LateLinkIsLost => plan.Layout == Layout.Three,
        _ => true,
    };

    private static bool FencesDuringAbsence(SitePlan plan) =>
        plan.Steps.FirstOrDefault(step => step.Kind == Disturbance.Fence) is { } fence
        && plan.Steps.TakeWhile(step => step != fence).LastOrDefault(step => step.Kind is Disturbance.Shutdown or Disturbance.PowerLoss)
            is { Begins: true } absence
        && absence.Machine != fence.Machine;

    private static bool StartsWith(SitePlan plan, params Disturbance[] kinds) =>
        plan.Steps.TakeWhile(step => step.Begins).Take(kinds.Length).Select(step => step.Kind).SequenceEqual(kinds);
}
