using System.Text.Json;
using Quorate.Cli.Messages;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.House;

/// <summary>
/// docs/messages.md is what the catalogue says; nobody writes it by hand. <c>QUORATE_REWRITE=1</c> writes it anew: read the difference.
/// </summary>
public sealed class When_the_messages_are_documented
{
    private const string Introduction = """
        # Messages

        `quorate explain NUMBER` prints the cause and the remedy of each message, and needs no cluster. Messages 1 to 75 keep rgmanager's
        numbers and texts, and Quorate's own start at 1000. In logs, the number is the event id. This page is generated from
        `contracts/Catalogue`.

        ## Act at once

        These messages have the severity emergency or alert.
        """;

    private static readonly string Document = Path.Combine(Repository.Root, "docs", "messages.md");

    [Fact]
    public void The_document_says_what_the_catalogue_says()
    {
        string now = Describe();
        if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
        {
            File.WriteAllText(Document, now);
        }

        Assert.Equal(now, File.Exists(Document) ? File.ReadAllText(Document).ReplaceLineEndings("\n") : "");
    }

    [Fact]
    public void The_JSON_has_every_text_with_all_of_its_fields()
    {
        using JsonDocument read = JsonDocument.Parse(MessagesCommand.Json(MessageCatalogue.All));

        Assert.Equal(MessageCatalogue.All.Length, read.RootElement.GetArrayLength());
        Assert.All(read.RootElement.EnumerateArray(), entry =>
        {
            Assert.Equal(JsonValueKind.Number, entry.GetProperty("number").ValueKind);
            Assert.Equal(JsonValueKind.Number, entry.GetProperty("variant").ValueKind);
            Assert.All(["severity", "template", "cause", "remedy", "component"], field => Assert.False(string.IsNullOrWhiteSpace(entry.GetProperty(field).GetString())));
            Assert.True(entry.GetProperty("possible").ValueKind is JsonValueKind.True or JsonValueKind.False);
        });
        Assert.Equal(Enumerable.Range(1, 75), read.RootElement.EnumerateArray().Select(entry => entry.GetProperty("number").GetInt32()).Where(number => number <= 75).Distinct());
        Assert.Equal(2, read.RootElement.EnumerateArray().Count(entry => entry.GetProperty("number").GetInt32() == 55));
    }

    [Theory]
    [InlineData("33", 1)]
    [InlineData("#33", 1)]
    [InlineData("55", 2)]
    [InlineData("999", 0)]
    [InlineData("x", 0)]
    [InlineData("-1", 0)]
    public void A_number_is_found_as_it_is_typed(string typed, int texts) => Assert.Equal(texts, MessagesCommand.Find(typed).Count);

    [Fact]
    public void An_explanation_says_what_it_is_why_and_what_to_do()
    {
        MessageDefinition message = MessageCatalogue.Of(CatalogueMessage.EvaluationLockFailed);

        string text = MessagesCommand.Text(message);

        Assert.StartsWith("#33: ", text, StringComparison.Ordinal);
        Assert.Contains(message.Cause, text, StringComparison.Ordinal);
        Assert.Contains(message.Remedy, text, StringComparison.Ordinal);
    }

    /// <summary>Some remedies have over 400 characters. A command is copied by hand and stays in one piece, however long.</summary>
    [Fact]
    public void An_explanation_is_folded_between_words_and_no_command_is_torn()
    {
        MessageDefinition message = MessageCatalogue.Of(CatalogueMessage.ServiceParked);

        string[] lines = MessagesCommand.Text(message, columns: 60).Split(Environment.NewLine);

        string[] folded = [.. lines.SkipWhile(line => !line.StartsWith("Why: ", StringComparison.Ordinal))];
        Assert.All(folded, line => Assert.InRange(line.Length, 13, 60));
        Assert.All(folded.Where(line => line[0] == ' '), line => Assert.Matches("^ {12}[^ ]", line));
        Assert.Equal($"Why: {message.Cause} What to do: {message.Remedy}", string.Join(' ', folded.Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))));
        Assert.Contains(folded, line => line.Contains("`quorate history SERVICE`", StringComparison.Ordinal));
        Assert.Contains(folded, line => line.Contains("`quorate unpark SERVICE`", StringComparison.Ordinal));
    }

    /// <summary>Most numbers from 1000 on are events of a log, which are not in the catalogue.</summary>
    [Fact]
    public void A_number_that_only_a_log_knows_is_looked_up_there()
    {
        Assert.Equal("1204 is not in the catalogue; if it is a log event id, see the text of that log line", MessagesCommand.Unknown("#1204"));
        Assert.Equal("there is no message 999; quorate messages lists them", MessagesCommand.Unknown("999"));
        Assert.Equal("there is no message x; quorate messages lists them", MessagesCommand.Unknown("x"));
    }

    [Fact]
    public void Its_last_occurrences_are_told_one_on_a_line()
    {
        MessageView message = new() { Id = 7, Number = 33, Text = "#33: x", At = DateTimeOffset.UnixEpoch, Component = "scheduler", Node = new("n1") };

        Assert.Matches("^Last in this cluster:\r?\n1[0-9]{3}-.*  scheduler n1  #33: x$", MessagesCommand.Occurrences([message]));
        Assert.Equal("No occurrence is recorded in this cluster.", MessagesCommand.Occurrences([]));
    }

    private static string Describe()
    {
        static bool IsUrgent(MessageDefinition message) => message.Severity is MessageSeverity.Emergency or MessageSeverity.Alert;
        ILookup<bool, MessageDefinition> others = MessageCatalogue.All.Where(message => !IsUrgent(message))
            .ToLookup(message => message.Number is > 1000 and < 1100);
        string[] paragraphs =
        [
            Introduction,
            .. MessageCatalogue.All.Where(IsUrgent)
                .SelectMany(message => new[] { $"### {Escaped(message.Headline)}", message.Cause, message.Remedy }),
            "## Other messages",
            Table(others[false], "#"),
            "## Configuration",
            "`quorate validate` and the commands that change the configuration report these problems.",
            Table(others[true], "Q"),
        ];
        return string.Join("\n\n", paragraphs) + "\n";
    }

    private static string Table(IEnumerable<MessageDefinition> messages, string prefix) =>
        "| Number | Severity | Text |\n|---|---|---|\n" + string.Join('\n', messages.Select(message =>
            $"| {prefix}{message.Number} | {message.Severity} | {Escaped(message.Template)} |"));

    /// <summary>The angle brackets of a template are no HTML, and a bar ends no cell.</summary>
    private static string Escaped(string headline) => headline.Replace("<", "&lt;", StringComparison.Ordinal)
        .Replace(">", "&gt;", StringComparison.Ordinal).Replace("|", "\\|", StringComparison.Ordinal);
}
