using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Rolls;

/// <summary>Prints a roll or its plan.</summary>
internal static class RollText
{
    private const int OutputLinesMax = 20;

    /// <param name="roll">The roll.</param>
    /// <param name="asJson">True to print JSON, which is done only for a result.</param>
    /// <param name="isResult">False if more output follows.</param>
    public static void Print(RollView roll, bool asJson, bool isResult)
    {
        if (!asJson)
        {
            Terminal.Print(roll.State == "planned" ? Plan(roll, showsObstacles: isResult) : Lines(roll));
        }
        else if (isResult)
        {
            Console.WriteLine(JsonSerializer.Serialize(roll, ApiJson.Default.RollView));
        }
    }

    private static IEnumerable<string> Plan(RollView roll, bool showsObstacles) =>
    [
        $"Plan: {string.Join(", then ", roll.Nodes.Select(node => node.Name))}. For each node:",
        "  check that it may go down, and drain it",
        .. roll.Command is { } command ? [$"  run as root: {PlainText.Line(command)}"] : Array.Empty<string>(),
        .. roll.Reboots ? ["  reboot it"] : Array.Empty<string>(),
        "  wait until it is back, undrain it, and return its services",
        .. roll.Notes.Select(note => $"Note: {note}"),
        .. roll.Reason.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(_ => showsObstacles).Select(line => $"Obstacle: {line}"),
    ];

    private static IEnumerable<string> Lines(RollView roll) => roll.StartedAt is not { } began ? ["No roll has been started."] :
    [
        PlainText.Line($"The roll is {roll.State}{(roll.Reason.Length > 0 ? $": {roll.Reason}" : "")}"),
        $"Started {Terminal.Time(began)}"
            + (ReportedLogins.Describe(roll.Author, roll.ReportedLogin) is { } author ? $" by {PlainText.Line(author)}" : "")
            + (roll.EndedAt is { } ended ? $", ended after {Terminal.Span(ended - began)}" : ""),
        .. roll.Command is { } command ? [$"Command: {PlainText.Line(command)}"] : Array.Empty<string>(),
        "",
        .. TextTable.Lines(
            roll.Nodes.Select(node => new[] { node.Name.Value, node.Step, $"{node.ExitCode}" }).Prepend(["NODE", "STEP", "EXIT STATUS"]),
            Terminal.Width),
        .. roll.Nodes.Where(node => node is { ExitCode: not 0, Output.Length: > 0 }).SelectMany(OutputOf),
        .. roll.Notes.Select(note => $"Note: {PlainText.Line(note)}"),
        .. roll.State == "paused" ? ["", "Continue with quorate roll resume, or end it with quorate roll cancel."] : Array.Empty<string>(),
    ];

    private static IEnumerable<string> OutputOf(RollNodeView node) =>
    [
        "", $"The end of the output on {node.Name}:",
        .. $"{node.Output}".TrimEnd().Split('\n').TakeLast(OutputLinesMax).Select(line => $"  {PlainText.Line(line)}"),
    ];
}
