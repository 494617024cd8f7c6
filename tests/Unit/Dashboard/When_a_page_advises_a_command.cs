using System.Text.RegularExpressions;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Scheduler.Dashboard;
using Quorate.Scheduler.Dashboard.Advice;
using Quorate.Tests.Unit.House;

namespace Quorate.Tests.Unit.Dashboard;

public sealed class When_a_page_advises_a_command
{
    /// <summary>The code whose texts reach the API: reasons, remedies, findings, warnings and numbered messages.</summary>
    private static readonly string[] Sources = ["contracts/", "libraries/", "services/"];

    private static readonly string[] CommandLines = ReadReference();

    private static readonly Regex Advised =
        new($@"(?<![\w/.-])quorate ({string.Join('|', CommandLines.Select(line => line.Split(' ')[1]).Distinct())})\b");

    private readonly TextScanner _scanner = new(Views.Cluster(Views.Service("web"), Views.Service("it's a/b"), Views.Service("vm:guest")));

    [Fact]
    public void Every_command_of_the_command_line_has_a_button_or_says_that_it_needs_a_shell() => Findings.AssertNone(
        "Add these commands to the dashboard's CommandForms.",
        CommandLines.Where(line => Actions(line) is not [var part] || part.Text != line));

    [Fact]
    public void Every_command_that_the_product_advises_is_recognized_with_its_arguments_and_options()
    {
        string[] texts = [.. TextsInSources().Concat(MessageCatalogue.All.SelectMany(message => new[] { message.Cause, message.Remedy }))];

        IEnumerable<string> unrecognized = texts.Where(text => !IsRecognized(text));

        Assert.Contains("quorate disable web --confirm-stopped n1", texts);
        Findings.AssertNone("Add the commands in these texts to the dashboard's CommandForms.", unrecognized);
    }

    [Theory]
    [InlineData("run: quorate disable web --some-new-option")]
    [InlineData("run `quorate fence ack NODE --force`")]
    [InlineData("run quorate queues purge --all")]
    [InlineData("run quorate maintenance pause")]
    [InlineData("run quorate enable to start it")]
    [InlineData("Run there: reboot")]
    public void The_search_notices_advice_without_a_button(string text) => Assert.False(IsRecognized(text));

    [Theory]
    [InlineData("confirm (quorate disable service:web --confirm-stopped n2)", "confirm-stopped service:web n2")]
    [InlineData(@"run: quorate disable 'it'\''s a/b' --confirm-stopped n1; quorate enable vm:guest.",
        "confirm-stopped service:it's a/b n1", "enable vm:guest ")]
    [InlineData("or now with: quorate enable service:it's a/b", "enable service:it's a/b ")]
    [InlineData("run `quorate disable SERVICE --confirm-stopped NODE`", "confirm-stopped service:subject ")]
    [InlineData("or run quorate convalesce: the next start", "convalesce service:subject ")]
    [InlineData("run: quorate enable removed", "enable service:removed ")]
    [InlineData("run: quorate fence ack n3); then quorate fence n2: failed", "acknowledge-fence  n3", "fence  n2")]
    [InlineData("confirm manual fencing with quorate fence ack", "acknowledge-fence  ")]
    [InlineData("quorate drain n1 --allow-restart", "drain-restarting  n1")]
    [InlineData("quorate fence log n2 shows the result", "#/node?name=n2&show=fencing")]
    [InlineData("quorate status lists them", "#/overview?show=summary")]
    [InlineData("Follow `quorate explain 2`.", "#/messages?number=2&service=service%3Asubject")]
    [InlineData("Run on n1: quorate node refresh --restart", "shell quorate node refresh --restart")]
    [InlineData("If it lasts, run on n1: journalctl -u quorate-repair -u etcd.", "shell journalctl -u quorate-repair -u etcd")]
    [InlineData("use systemctl unmask and systemctl disable instead", "shell systemctl unmask", "shell systemctl disable")]
    [InlineData("the cluster is not quorate now, and systemctl failed")]
    public void The_button_has_the_subject_that_the_text_names(string text, params string[] expected)
    {
        IEnumerable<string> found = Actions(text).Select(part => part switch
        {
            TextPart.Command { Call: var call } => $"{call.Command} {call.Service} {call.Node}",
            TextPart.Page page => page.Address,
            _ => $"shell {part.Text}",
        });

        Assert.Equal(expected, found);
        Assert.Equal(text.Replace("`", "", StringComparison.Ordinal), string.Concat(_scanner.Split(text).Select(part => part.Text)));
    }

    [Fact]
    public void Only_whole_names_are_linked()
    {
        IEnumerable<TextPart> parts = _scanner.Split("#33: service:web left n1, not n10, /dev/n2 or n2.example; see n3.");

        Assert.Equal(["#33", "service:web", "n1", "n3"], parts.OfType<TextPart.Link>().Select(link => link.Text));
    }

    [Theory]
    [InlineData(Commands.ConfirmStopped, "service:web is active on n2")]
    [InlineData(OrderName.AcknowledgeFence, "n2 is powered off")]
    public void A_command_that_overrides_a_safety_rule_states_what_the_operator_asserts(string command, string assertion) =>
        Assert.Contains(assertion, Commands.AssertionOf(new(command, ServiceName.Parse("web"), "n2")), StringComparison.Ordinal);

    private TextPart[] Actions(string text) =>
        [.. _scanner.Split(text, ServiceName.Parse("subject")).Where(part => part is not (TextPart.Plain or TextPart.Link))];

    private bool IsRecognized(string text)
    {
        TextPart[] parts = [.. _scanner.Split(text)];
        string rest = string.Concat(parts.Select(part => part is TextPart.Plain or TextPart.Link ? part.Text : "…"));
        bool leavesCommand = Advised.IsMatch(rest)
            || Regex.IsMatch(rest, @"(^|[.,] |\band |\bor )[Rr]un( there| on n1)?: (?!quorate $)[a-z]|[ `](systemctl|journalctl) [a-z-]");
        bool leavesOption = parts.Zip(parts.Skip(1))
            .Any(pair => pair.First is TextPart.Command or TextPart.Page && Regex.IsMatch(pair.Second.Text, @"^( \w+)? --?[a-z]"));
        bool takesProse = parts.OfType<TextPart.Command>()
            .Any(part => part.Call.Service?.Name is not (null or "web") || part.Call.Node is not (null or "n1"));
        return !leavesCommand && !leavesOption && !takesProse;
    }

    /// <summary>The commands without subcommands, from the reference that another test generates from the command line.</summary>
    private static string[] ReadReference()
    {
        string[] all =
        [
            .. File.ReadLines(Path.Combine(Repository.Root, "docs", "cli-reference.md"))
                .Where(line => Regex.IsMatch(line, "^#{2,} quorate ")).Select(line => line.TrimStart('#', ' ')),
        ];
        return [.. all.Where(line => !all.Any(other => other.StartsWith($"{line} ", StringComparison.Ordinal)))];
    }

    /// <summary>The string literals, joined where they are concatenated, with sample names for interpolated values.</summary>
    private static IEnumerable<string> TextsInSources() =>
        from file in Repository.Files(".cs").Concat(Repository.Files(".razor"))
        let path = Repository.Relative(file)
        where Sources.Any(source => path.StartsWith(source, StringComparison.Ordinal))
            && !path.Contains("/dashboard/Advice/", StringComparison.Ordinal)
        let code = Regex.Replace(File.ReadAllText(file), @"(?m)^\s*//.*$|""\s*\+\s*\$?""", "")
        from literal in Regex.Matches(Regex.Replace(code, @"\bRemedy\(\$?""", "\"quorate "), @"""((?:[^""\\\n]|\\.)*)""")
        select Regex.Replace(literal.Groups[1].Value, @"\{[^{}]*\}", hole => SampleOf(hole.Value, path));

    private static string SampleOf(string hole, string path) =>
        hole == "{journal}" ? "journalctl -u quorate-repair"
        : hole == "{arguments}" ? "status"
        : Regex.IsMatch(hole, "(?i)file|source") ? "/etc/cluster/cluster.conf"
        : Regex.IsMatch(hole, "(?i)node|target|owner|peer|servers") || path.EndsWith("/FindingCodes.cs", StringComparison.Ordinal) ? "n1"
        : "web";
}
