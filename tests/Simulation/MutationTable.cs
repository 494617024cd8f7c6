using System.Globalization;

namespace Quorate.Tests.Simulation;

/// <summary>Breaks one rule after the other and says how many schedules it took to notice.</summary>
internal static class MutationTable
{
    /// <summary>The first schedule that notices each broken rule; null where none does.</summary>
    /// <param name="budget">How many are played for each rule.</param>
    /// <param name="from">The first seed.</param>
    /// <param name="only">The one mutation to measure; none measures all.</param>
    public static IEnumerable<(Mutation Mutation, Outcome? Noticed)> Measure(int budget, ulong from, Mutation only)
    {
        foreach (Mutation mutation in only == Mutation.None ? Enum.GetValues<Mutation>().Except([Mutation.None]) : [only])
        {
            Campaign campaign = new(mutation);
            campaign.Run(Math.Max(from, mutation.FirstSeed()), budget, stopsAtFirst: true);
            yield return (mutation, campaign.Failed is [{ } first, ..] ? first : null);
        }
    }

    /// <summary>Prints the table.</summary>
    /// <returns>0 when each was noticed that nothing else covers, by a schedule that is clean without it.</returns>
    public static int Print(TextWriter output, int budget, ulong from, Mutation only)
    {
        int missed = 0;
        int unclean = 0;
        foreach ((Mutation mutation, Outcome? noticed) in Measure(budget, from, only))
        {
            string? second = Coverage.SecondOf(mutation);
            missed += noticed is null && second is null ? 1 : 0;
            ulong first = Math.Max(from, mutation.FirstSeed());
            string found = noticed is null ? "not found" : (noticed.Seed - first + 1).ToString(CultureInfo.InvariantCulture);
            string violation = noticed?.Violations[0].Split('\n')[0] ?? "";
            output.WriteLine($"{mutation,-28} {found,9}  {violation}{(second is null ? "" : $"covered twice, by {second}")}");
            if (noticed is not null && Campaign.Control(noticed.Seed, mutation) is { } control)
            {
                unclean++;
                output.WriteLine("This schedule breaks a rule without any mutation:");
                Replay.Print(output, control, Mutation.None, mutation.HasSlowEvaluators(), isWhole: false);
            }

            output.Flush();
        }

        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{missed} broken rules unnoticed within {budget} schedules, {unclean} noticed by one that breaks a rule without any mutation"));
        return missed + unclean == 0 ? 0 : 1;
    }
}
