using Quorate.Contracts;
using static Quorate.Scheduler.Core.Placement.Layouts.LayoutEntry;

namespace Quorate.Scheduler.Core.Placement.Layouts;

/// <summary>Plays the first choice to its end, because later evaluations can find room that a layout does not count on.</summary>
internal static class FirstChoiceForecast
{
    private const int ServicesMax = 32;
    private const int RoundsMax = 40;

    /// <summary>True if it runs all services of the layout, and either runs a further one or interrupts no further one.</summary>
    public static bool IsNoWorse(Layout layout, List<ServicePlan> first)
    {
        PlacementSituation situation = layout.Board.Situation;
        if (situation.Services.Length > ServicesMax || !situation.Changes.IsEmpty)
        {
            return false;
        }

        Course course = new(new() { Situation = situation with { IsFirstChoiceOnly = true }, Causes = [], ChangeOf = _ => null });
        course.Apply(situation.Earlier.Values.UnionBy(first, plan => plan.Service));
        if (!course.Settle([], RoundsMax) || !course.SetAside.IsEmpty)
        {
            return false;
        }

        List<Difference> differences =
        [
            .. from entry in layout.Entries.Values
               let record = course.Records[entry.Record.Name]
               let node = record.State == ServiceState.Started ? layout.Board.IndexOf(record.Owner) : Nowhere
               where !entry.IsOff && node != entry.Node
               select new Difference(entry, entry.Node, node),
        ];

        // If both end alike, the layout is the safer way there, because it does not depend on how long operations take.
        return differences.Count > 0 && differences.TrueForAll(each => each is { InForecast: not Nowhere, Entry.IsFixed: false })
            && (differences.Exists(each => each.InLayout == Nowhere) || course.Interrupted.All(LeavesAnyway))
            && IsLegal(layout, differences);

        bool LeavesAnyway(ServiceName name) =>
            layout.Entries.GetValueOrDefault(name) is { IsAtHome: false } entry && layout.Board.MayRun(entry.Record);
    }

    private static bool IsLegal(Layout layout, List<Difference> differences)
    {
        differences.ForEach(each => layout.Put(each.Entry, each.InForecast));
        bool isLegal = differences.Select(each => each.Entry).All(entry => layout.Fits(entry, entry.Node)
            && layout.HasHosts(entry, entry.Node) && (entry.IsAtHome || EligibleNodes.Of(layout, entry).Contains(entry.Node)));
        differences.ForEach(each => layout.Put(each.Entry, each.InLayout));
        return isLegal;
    }

    private readonly record struct Difference(LayoutEntry Entry, int InLayout, int InForecast);
}
