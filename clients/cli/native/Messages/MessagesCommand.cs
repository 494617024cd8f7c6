using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Messages;

/// <summary><c>quorate messages</c> and <c>quorate explain</c>: every numbered message, without a cluster.</summary>
/// <remarks>Source: the catalogue of the original's numbers, 1 to 75, and our own from 1000.</remarks>
internal static partial class MessagesCommand
{
    private const int OccurrencesShown = 5;

    /// <summary>Below this a terminal does not know its width, or no folding helps.</summary>
    private const int FoldedColumnsMin = 40;

    /// <summary><c>quorate messages [--json]</c>.</summary>
    public static Command Messages()
    {
        Option<bool> json = new("--json") { Description = "Print the messages as JSON, with causes and remedies." };
        Command messages = new("messages", "List the numbered messages. For details, run quorate explain NUMBER.") { json };
        messages.SetAction(parsed =>
        {
            Console.Out.WriteLine(parsed.GetValue(json) ? Json(MessageCatalogue.All) : string.Join(Environment.NewLine, MessageCatalogue.All.Select(Line)));
            return ExitCode.Done;
        });
        return messages;
    }

    /// <summary><c>quorate explain NUMBER</c>.</summary>
    public static Command Explain()
    {
        Argument<string> number = new("NUMBER") { Description = "The number after '#', such as 33 or '#33'." };
        Option<bool> json = new("--json") { Description = "Print the entries of quorate messages --json that have this number." };
        Command explain = new("explain", "Show the cause and remedy of a numbered message.") { number, json };
        explain.SetAction(async (parsed, cancellation) =>
        {
            string typed = parsed.GetRequiredValue(number);
            if (Find(typed) is not [_, ..] found)
            {
                Console.Error.WriteLine($"quorate: {Unknown(typed)}");
                return ExitCode.Refused;
            }

            if (parsed.GetValue(json))
            {
                Console.Out.WriteLine(Json(found));
                return ExitCode.Done;
            }

            Console.Out.WriteLine(string.Join(Environment.NewLine + Environment.NewLine, found.Select(message => Text(message, Columns()))));
            Console.Out.WriteLine($"{Environment.NewLine}{await OccurrencesAsync(found[0].Number, cancellation)}");
            return ExitCode.Done;
        });
        return explain;
    }

    /// <summary>When it came last in this cluster. Without a cluster the explanation is worth as much.</summary>
    private static async Task<string> OccurrencesAsync(int number, CancellationToken cancellation)
    {
        try
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            return Occurrences(await api.GetMessagesAsync(number, OccurrencesShown, cancellation));
        }
        catch (NoAnswerException silence)
        {
            return $"Cannot list recent occurrences: {silence.Message}";
        }
    }

    /// <summary>The last occurrences as a person reads them, oldest first.</summary>
    public static string Occurrences(IReadOnlyList<MessageView> messages) => messages.Count == 0
        ? "No occurrence is recorded in this cluster."
        : string.Join(Environment.NewLine, messages.Select(message =>
            $"{message.At.ToLocalTime():yyyy-MM-dd HH:mm:ss}  {message.Component}{(message.Node is { } node ? $" {node}" : "")}  {message.Text}").Prepend("Last in this cluster:"));

    /// <summary>The messages of a number as a person types it, or as <c>quorate validate</c> prints it; none where it is no number or nobody has it.</summary>
    public static IReadOnlyList<MessageDefinition> Find(string typed) => NumberOf(typed) is { } number ? MessageCatalogue.Find(number) : [];

    /// <summary>Why nothing is explained. From 1000 on a number may be the event id of a plain line in a log.</summary>
    public static string Unknown(string typed) => NumberOf(typed) is { } number and >= MessageCatalogue.OwnNumbersFrom
        ? $"{number} is not in the catalogue; if it is a log event id, see the text of that log line"
        : $"there is no message {typed}; quorate messages lists them";

    /// <summary>One message on one line: severity, number, wording.</summary>
    public static string Line(MessageDefinition message) =>
        $"{message.Severity.ToString().ToLowerInvariant(),-9}  {message.Headline}{(message.IsPossible ? "" : "  (obsolete)")}";

    /// <summary>All that is known of a message, for a person in a hurry: what it is, why, what to do.</summary>
    /// <param name="message">Which.</param>
    /// <param name="columns">Where lines are folded; by default nowhere.</param>
    public static string Text(MessageDefinition message, int columns = int.MaxValue)
    {
        List<string> lines =
        [
            message.Headline,
            $"{message.Severity.ToString().ToLowerInvariant()}, raised by {message.Component.ToString().ToLowerInvariant()}",
            "",
            Folded("Why:        ", message.Cause, columns),
        ];
        if (message.WhyImpossible is { } why)
        {
            lines.Add(Folded("Obsolete:   ", why, columns));
        }

        lines.Add(Folded("What to do: ", message.Remedy, columns));
        return string.Join(Environment.NewLine, lines);
    }

    /// <summary>A JSON array, one object for each text: <c>number variant name severity template cause remedy component possible</c>.</summary>
    public static string Json(IEnumerable<MessageDefinition> messages) =>
        JsonOutput.Text(JsonOutput.Array(messages.Select(message => new JsonObject
        {
            ["number"] = message.Number,
            ["variant"] = message.Variant,
            ["name"] = message.Name,
            ["severity"] = message.Severity.ToString().ToLowerInvariant(),
            ["template"] = message.Template,
            ["cause"] = message.Cause,
            ["remedy"] = message.Remedy,
            ["component"] = message.Component.ToString().ToLowerInvariant(),
            ["possible"] = message.IsPossible,
            ["whyImpossible"] = message.WhyImpossible,
        }.OmitIfNull("whyImpossible"))));

    private static int? NumberOf(string typed) =>
        int.TryParse(typed.TrimStart('#', 'Q', 'q'), NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;

    /// <summary>What goes into a file or a pipe stays on one line, for <c>grep</c>.</summary>
    private static int Columns() => Console.IsOutputRedirected || Console.WindowWidth < FoldedColumnsMin ? int.MaxValue : Console.WindowWidth;

    /// <summary>A paragraph behind its label, folded between words. A command in backquotes is copied by hand, so it stays in one piece.</summary>
    private static string Folded(string label, string text, int columns)
    {
        List<string> lines = [];
        string line = label;
        foreach (string word in Word().Matches(text).Select(match => match.Value))
        {
            if (line.Length > label.Length && line.Length + 1 + word.Length > columns)
            {
                lines.Add(line);
                line = new string(' ', label.Length);
            }

            line += line.Length > label.Length ? $" {word}" : word;
        }

        return string.Join(Environment.NewLine, [.. lines, line]);
    }

    [GeneratedRegex(@"(?:`[^`]*`|\S)+")]
    private static partial Regex Word();
}
