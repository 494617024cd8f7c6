using Quorate.Tests.Simulation.Scenarios;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation;

/// <summary>Breaks one rule after another, and shows what detects it.</summary>
internal static class MutationTable
{
    /// <summary>Plays the mutation's scenario, or else schedules until one violates a rule that it keeps without the mutation.</summary>
    /// <returns>The scenario or the number of schedules, and the violation or the reason why there is none.</returns>
    public static (string? DetectedBy, string Detail) Detect(Mutation mutation, int budget, ulong from = 1)
    {
        if (Scenario.Detecting(mutation) is { } name)
        {
            return Scenario.Play(name, mutation).Violations is [var violation, ..] ? (name, violation) : (null, $"{name} violates no rule");
        }

        ulong first = Math.Max(from, mutation.FirstSeed());
        Campaign campaign = new(mutation) { Selects = seed => SiteCoverage.Exercises(seed, mutation) };
        campaign.Run(first, budget, stopsAtFirst: true);
        return campaign.Failed is not [var failed, ..] ? (null, $"no violation in {budget} schedules")
            : Campaign.Control(failed.Seed, mutation) is not null ? (null, $"seed {failed.Seed} violates a rule without the mutation too")
            : ($"{failed.Seed - first + 1}", $"seed {failed.Seed}: {failed.Violations[0]}");
    }

    /// <returns>0 if every mutation was detected that no second protection covers.</returns>
    public static int Print(TextWriter output, int budget, ulong from, Mutation only)
    {
        int missed = 0;
        foreach (Mutation mutation in only == Mutation.None ? Enum.GetValues<Mutation>().Except([Mutation.None]) : [only])
        {
            (string? detectedBy, string detail) = Coverage.SecondOf(mutation) is { } second && only == Mutation.None
                ? ("covered twice", $"by {second}")
                : Detect(mutation, budget, from);
            missed += detectedBy is null ? 1 : 0;
            output.WriteLine($"{mutation,-28} {detectedBy ?? "NOT DETECTED",-36} {detail.Split('\n')[0]}");
        }

        output.WriteLine($"{missed} mutations not detected");
        return missed == 0 ? 0 : 1;
    }
}
