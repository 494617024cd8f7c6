using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Forecasts;
using static Quorate.Scheduler.Core.Placement.Search.SearchEntry;

namespace Quorate.Scheduler.Core.Placement.Search;

/// <summary>Plays the first choice to its end, because later evaluations can find room that an assignment does not count on.</summary>
internal static class FirstChoiceForecast
{
    private const int ServicesMax = 32;
    private const int RoundsMax = 40;

    /// <summary>True if it runs all services of the assignment, and either runs a further one or interrupts no further one.</summary>
    public static bool IsNoWorse(Assignment assignment, List<ServicePlan> first)
    {
        PlacementSituation situation = assignment.State.Situation;
        if (situation.Services.Length > ServicesMax || !situation.Changes.IsEmpty)
        {
            return false;
        }

        ForecastRun run = new(new() { Situation = situation with { IsFirstChoiceOnly = true }, Causes = [], ChangeOf = _ => null });
        run.Apply(situation.Earlier.Values.UnionBy(first, plan => plan.Service));
        if (!run.Settle([], RoundsMax) || !run.SetAside.IsEmpty)
        {
            return false;
        }

        List<Difference> differences =
        [
            .. from entry in assignment.Entries.Values
               let record = run.Records[entry.Record.Name]
               let node = record.State == ServiceState.Started ? assignment.State.IndexOf(record.Owner) : Nowhere
               where !entry.IsOff && node != entry.Node
               select new Difference(entry, entry.Node, node),
        ];

        // If both end alike, the assignment is the safer way there, because it does not depend on how long operations take.
        return differences.Count > 0 && differences.TrueForAll(each => each is { InForecast: not Nowhere, Entry.IsFixed: false })
            && (differences.Exists(each => each.InAssignment == Nowhere) || run.Interrupted.All(LeavesAnyway))
            && IsLegal(assignment, differences);

        bool LeavesAnyway(ServiceName name) =>
            assignment.Entries.GetValueOrDefault(name) is { IsAtHome: false } entry && assignment.State.MayRun(entry.Record);
    }

    private static bool IsLegal(Assignment assignment, List<Difference> differences)
    {
        differences.ForEach(each => assignment.Put(each.Entry, each.InForecast));
        bool isLegal = differences.Select(each => each.Entry).All(entry => assignment.Fits(entry, entry.Node)
            && assignment.HasHosts(entry, entry.Node) && (entry.IsAtHome || EligibleNodes.Of(assignment, entry).Contains(entry.Node)));
        differences.ForEach(each => assignment.Put(each.Entry, each.InAssignment));
        return isLegal;
    }

    private readonly record struct Difference(SearchEntry Entry, int InAssignment, int InForecast);
}
