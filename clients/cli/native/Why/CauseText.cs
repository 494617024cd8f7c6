using Quorate.Cli.Display;
using Quorate.Cli.Status;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Why;

/// <summary>The output of <c>quorate why</c>: the failure, the state, the next step and remedies, then the placement.</summary>
internal static class CauseText
{
    private const int LabelWidth = 9;
    private const int OutputLinesMax = 5;

    /// <summary>An older failure from which the service recovered no longer opens the output.</summary>
    private static readonly TimeSpan RecentFor = TimeSpan.FromHours(24);

    public static IEnumerable<string> Lines(PlacementView why, DateTimeOffset now, int width)
    {
        if (why.Member is { } member)
        {
            return Terminal.Fit([$"{why.Service.Name} is {HealthText.Word(why.Service.Health)}: {why.Service.Reason}.", ""], width)
                .Concat(Lines(why with { Service = member, Member = null }, now, width));
        }

        string[] placement =
            WhyText.Of(why with { Service = why.Service with { Reason = PlainText.Line(why.Service.Reason) } }).Split('\n');
        if (why.Diagnosis is not { } diagnosis)
        {
            return Terminal.Fit(placement, width);
        }

        string when = diagnosis.NextAt is { } at
            ? $" Due {(at >= now.AddSeconds(1) ? $"in {Terminal.Span(at - now)}" : "now")} ({Terminal.Time(at)})."
            : "";
        List<string> lines = [];
        bool opensWithHealth = HealthText.ContradictsState(why.Service);
        if (opensWithHealth)
        {
            Add("Health:", HealthText.Summary(why.Service));
        }

        if (diagnosis.Failure is { } run && (diagnosis.IsCurrent || now - run.At < RecentFor))
        {
            Add(diagnosis.IsCurrent ? "Failure:" : "Earlier:", Headline(run));
            lines.AddRange(Output(run, OutputLinesMax, LabelWidth, width));
            Add("When:", $"{Terminal.Time(run.At)} ({Terminal.Span(now - run.At)} ago)");
            foreach (IGrouping<string, AgentRun> same in diagnosis.Related.GroupBy(Gist))
            {
                string nodes = string.Join(", ", same.Select(other => other.Node).Order());
                Add("Also:", same.Key == Gist(run) ? $"the same failure on {nodes}" : $"on {nodes}, {same.Key}");
            }

            bool isRepeated = why.Service.Reason.Contains(run.Resource, StringComparison.Ordinal) && diagnosis.IsCurrent;
            Add("State:", isRepeated ? WhyText.State(why.Service) : placement[0]);
        }
        else
        {
            lines.AddRange(Terminal.Fit([placement[0]], width));
        }

        if (!opensWithHealth)
        {
            Add("Health:", HealthText.Summary(why.Service));
        }

        Add("Next:", diagnosis.Next + when);
        foreach ((int index, RemedyView remedy) in diagnosis.Remedies.Index())
        {
            string label = index == 0 ? "Try:" : "";
            string line = $"{remedy.Command}  # {remedy.Purpose}";
            Add(label, LabelWidth + line.Length <= width ? line : $"# {remedy.Purpose}:");
            if (LabelWidth + line.Length > width)
            {
                // A wrapped command could not be pasted.
                lines.Add(new string(' ', LabelWidth) + PlainText.Line(remedy.Command));
            }
        }

        return [.. lines, "", .. Terminal.Fit(placement[1..], width)];

        void Add(string label, string text) => lines.AddRange(Terminal.Wrap(label.PadRight(LabelWidth), text, LabelWidth, width));
    }

    /// <summary>The node, action, resource and result.</summary>
    public static string Headline(AgentRun run) =>
        $"on {run.Node}, "
        + run.Summary.Replace($" returned {run.ExitCode} (", $" returned exit code {run.ExitCode} (", StringComparison.Ordinal)
        + (run.Failures > 1 ? $" ({run.Failures} times)" : "");

    /// <summary>The last lines of both streams, each marked so that it cannot be mistaken for Quorate's own output.</summary>
    public static IEnumerable<string> Output(AgentRun run, int last, int indent, int width) =>
        from stream in new[] { (Mark: "stdout| ", Lines: run.Stdout), (Mark: "stderr| ", Lines: run.Stderr) }
        from line in stream.Lines.TakeLast(last).SelectMany(line =>
            Terminal.Wrap(new string(' ', indent) + stream.Mark, line, indent + stream.Mark.Length, width))
        select line;

    private static string Gist(AgentRun run) =>
        run.Stdout.Concat(run.Stderr).LastOrDefault() is { } line ? $"{run.Summary}: {line}" : run.Summary;
}
