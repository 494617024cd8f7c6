using System.Globalization;

namespace Quorate.Tests.Simulation;

/// <summary>Shows a schedule to a person.</summary>
internal static class Replay
{
    private const int LinesOfFailure = 60;
    private const int SeedsOfKind = 5;

    /// <summary>What went wrong, the last lines before it, and the command that plays it again.</summary>
    public static void Print(TextWriter output, Outcome failed, Mutation mutation, bool hasSlowEvaluators, bool isWhole)
    {
        List<string> transcript = Transcript(failed.Seed, mutation, hasSlowEvaluators);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"--- seed {failed.Seed}"));
        foreach (string line in isWhole ? transcript : transcript.TakeLast(LinesOfFailure))
        {
            output.WriteLine(line);
        }

        foreach (string violation in failed.Violations)
        {
            output.WriteLine(violation);
        }

        string broken = mutation == Mutation.None ? "" : $" --mutation {mutation}";
        string slow = hasSlowEvaluators && !mutation.HasSlowEvaluators() ? " --slow-evaluators" : "";
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"again: ./test --simulate --seeds 1 --from {failed.Seed}{broken}{slow} --transcript"));
    }

    /// <summary>One line for each kind of violation. Violations are of one kind if they differ only in their numbers.</summary>
    public static void PrintSummary(TextWriter output, IEnumerable<Outcome> failed)
    {
        static string TextOf(Outcome outcome) => outcome.Violations[0].Split('\n')[0];
        foreach (IGrouping<string, Outcome> kind in failed.GroupBy(each => string.Concat(TextOf(each).Where(sign => !char.IsDigit(sign)))))
        {
            string seeds = string.Join(' ', kind.Take(SeedsOfKind).Select(outcome => outcome.Seed));
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{kind.Count(),5} {TextOf(kind.First())} (seeds {seeds})"));
        }
    }

    public static void PrintTranscript(TextWriter output, ulong seed, Mutation mutation, bool hasSlowEvaluators) =>
        Transcript(seed, mutation, hasSlowEvaluators).ForEach(output.WriteLine);

    private static List<string> Transcript(ulong seed, Mutation mutation, bool hasSlowEvaluators)
    {
        List<string> transcript = [];
        Thread thread = new(() => Schedule.Play(seed, mutation, hasSlowEvaluators, transcript));
        thread.Start();
        thread.Join();
        return transcript;
    }
}
