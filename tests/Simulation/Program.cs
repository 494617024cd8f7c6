using System.Diagnostics;
using System.Globalization;
using Quorate.Tests.Simulation.Scenarios;

namespace Quorate.Tests.Simulation;

/// <summary>The simulation from a shell; <c>./test --simulate</c> starts it.</summary>
internal static class Program
{
    private const int SeedsDefault = 200;

    public static int Main(string[] arguments)
    {
        string? scenario = null;
        ulong? from = null;
        int seeds = SeedsDefault;
        int variant = 0;
        bool isTold = false;
        bool isMutated = false;
        bool isSlow = false;
        bool isSummary = false;
        Mutation mutation = Mutation.None;
        for (int index = 0; index < arguments.Length; index++)
        {
            string value = index + 1 < arguments.Length ? arguments[index + 1] : "";
            switch (arguments[index])
            {
                case "--seeds" when int.TryParse(value, CultureInfo.InvariantCulture, out seeds) && seeds > 0: index++; break;
                case "--from" when ulong.TryParse(value, CultureInfo.InvariantCulture, out ulong first): from = first; index++; break;
                case "--mutation" when Enum.TryParse(value, out mutation): index++; break;
                case "--scenario" when Scenario.Names.Contains(value): scenario = value; index++; break;
                case "--variant" when int.TryParse(value, CultureInfo.InvariantCulture, out variant): index++; break;
                case "--transcript": isTold = true; break;
                case "--summary": isSummary = true; break;
                case "--slow-evaluators": isSlow = true; break;
                case "--mutations": isMutated = true; break;
                default:
                    Console.Error.WriteLine($"simulation: cannot use {arguments[index]} {value}; known are --seeds N --from SEED "
                        + "--transcript --summary --mutations --mutation NAME --scenario NAME --variant N --slow-evaluators");
                    return 2;
            }
        }

        if (scenario is not null || variant > 0)
        {
            List<string> log = [];
            int violations = scenario is null ? Schedule.Play(from ?? 1, mutation, isSlow, log, variant).Violations.Count
                : Scenario.Play(scenario, mutation, log).Violations.Count;
            log.ForEach(Console.WriteLine);
            return Math.Sign(violations);
        }

        return isMutated
            ? MutationTable.Print(Console.Out, seeds, from ?? 1, mutation)
            : Play(seeds, from, mutation, isSlow || mutation.HasSlowEvaluators(), isTold, isSummary);
    }

    private static int Play(int seeds, ulong? from, Mutation mutation, bool isSlow, bool isTold, bool isSummary)
    {
        Stopwatch watch = Stopwatch.StartNew();
        Campaign campaign = isSummary ? new(mutation, isSlow) { FailuresMax = int.MaxValue } : new(mutation, isSlow);

        // Without --from, half of the schedules have failsafe, and a fifth as many are added for each further kind.
        (ulong First, int Count)[] ranges = from is null && mutation == Mutation.None
            ?
            [
                (1, seeds - (seeds / 2)), (Schedule.FirstFailsafeSeed, seeds / 2), (Schedule.FirstFailoverSeed, seeds / 5),
                (Schedule.FirstWitnessSeed, seeds / 5), (Schedule.FirstPairSeed, seeds / 5), (Schedule.FirstCloneSeed, seeds / 5),
                (Schedule.FirstRepairSeed, seeds / 5), (Schedule.FirstHonestySeed, seeds / 5), (Schedule.FirstTermsSeed, seeds / 5),
                (Schedule.FirstSiteSeed, seeds / 5), (Schedule.FirstRideThroughSeed, seeds / 5),
                (Schedule.FirstBrokenAgentSeed, seeds / 5), (Schedule.FirstMiswiredSeed, seeds / 5), (Schedule.FirstUpkeepSeed, seeds / 5),
                (Schedule.FirstPartialSeed, seeds / 5), (Schedule.FirstEditSeed, seeds / 5),
                (Schedule.FirstSuccessorSeed, seeds / 2), (Schedule.FirstSuccessorSiteSeed, seeds / 5),
            ]
            : [(from ?? mutation.FirstSeed(), seeds)];
        Array.ForEach(ranges, range => campaign.Run(range.First, range.Count, stopsAtFirst: false));
        Replay.PrintSummary(Console.Out, isSummary ? campaign.Failed : []);
        foreach (Outcome failed in isSummary ? [] : campaign.Failed)
        {
            Replay.Print(Console.Out, failed, mutation, isSlow, isWhole: isTold && seeds == 1);
        }

        if (isTold && campaign.Failed.Count == 0)
        {
            foreach (ulong seed in ranges.SelectMany(range => Enumerable.Range(0, range.Count).Select(at => range.First + (ulong)at)))
            {
                Replay.PrintTranscript(Console.Out, seed, mutation, isSlow);
            }
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{campaign.Events / Math.Max(1, campaign.Played)} events a schedule, at least {campaign.EventsLeast}; {campaign.Played / watch.Elapsed.TotalSeconds:F1} schedules a second"));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{campaign.Played} schedules, {campaign.Failed.Count} violations"));
        return campaign.Failed.Count == 0 ? 0 : 1;
    }
}
