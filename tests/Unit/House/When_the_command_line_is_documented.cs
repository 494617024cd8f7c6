using System.CommandLine;
using System.CommandLine.Parsing;
using System.Reflection;
using System.Text.RegularExpressions;
using Quorate.Cli;
using Quorate.Cli.Config;
using Quorate.Cli.Demo;
using Quorate.Cli.Faces;
using Quorate.Cli.Help;

namespace Quorate.Tests.Unit.House;

/// <summary>docs/cli-reference.md is generated from the commands' help texts; <c>QUORATE_REWRITE=1</c> rewrites it.</summary>
public sealed class When_the_command_line_is_documented
{
    private const string Marker = "<!-- The rest of this page is generated from the help texts. -->";

    private const string CommonArguments = """
        ## Common arguments

        Every command also takes `--help` and `--token-file FILE`. Put `--` before a name that begins with `-`.
        All but `demo` and `rg_test` take `--json`. These arguments have the same meaning wherever a command does not describe them:
        """;

    [Fact]
    public void The_reference_has_every_command_and_option()
    {
        string file = Path.Combine(Repository.Root, "docs", "cli-reference.md");
        Command[] commands =
        [
            .. CommandLine.Subcommands.Concat(Admin().Subcommands)
                .OrderBy(entry => entry.Word, StringComparer.Ordinal).Select(entry => entry.Create()),
        ];
        string[] common = CommonRows(commands);
        IEnumerable<string> sections = commands.SelectMany(command => Describe("quorate", command, common));

        string introduction = File.ReadAllText(file).Split(Marker)[0] + Marker;
        string page = string.Join("\n\n", [introduction, Index(commands), CommonArguments, string.Join('\n', common), .. sections]) + "\n";
        if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
        {
            File.WriteAllText(file, page);
        }

        Assert.True(page == File.ReadAllText(file), "docs/cli-reference.md is out of date; run this test with QUORATE_REWRITE=1");
    }

    /// <summary>The demo is interactive. rgmanager's tools keep their output; only rg_test is parsed as a command.</summary>
    [Fact]
    public void Every_command_that_prints_a_result_has_json()
    {
        IEnumerable<string> without = CommandLine.Subcommands.Concat(Admin().Subcommands).SelectMany(entry => WithoutJson(entry.Create()));

        Assert.Equal(["demo", "rg_test"], without.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_command_is_in_one_group_of_the_help() => Assert.Equal(
        CommandLine.Subcommands.Concat(Admin().Subcommands).Select(entry => entry.Word)
            .Concat(Face.All.Concat(Admin().Faces).Select(face => face.Word)).Order(StringComparer.Ordinal),
        CommandGroup.All.SelectMany(group => group.Words).Order(StringComparer.Ordinal));

    [Fact]
    public void Every_command_has_an_example_that_parses() => Assert.All(CommandLine.Subcommands.Concat(Admin().Subcommands), entry =>
    {
        Command root = new("quorate") { entry.Create() };

        ParseResult[] examples = [.. CommandGroup.ExamplesOf($"quorate {entry.Word}").Select(line => root.Parse(line.Split(' ')[1..]))];

        Assert.Empty(examples.SelectMany(example => example.Errors));
        Assert.All(WithChildren(root).Where(command => command.Action is not null), command => Assert.True(
            examples.Any(example => example.CommandResult.Command == command), $"add an example of {command.Name} to CommandGroup.cs"));
    });

    /// <summary>Lines with a variable of the shell are in the guides, which stories run.</summary>
    [Fact]
    public void Every_example_of_the_manual_parses()
    {
        Command root = new("quorate");
        foreach (Command command in CommandLine.Subcommands.Concat(Admin().Subcommands).Select(entry => entry.Create()))
        {
            root.Add(command);
        }

        string[] examples =
        [
            .. from page in Directory.GetFiles(Path.Combine(Repository.Root, "docs"), "*.md").Append($"{Repository.Root}/README.md")
               from block in File.ReadAllText(page).Split("```").Where((_, index) => index % 2 == 1)
               from line in Regex.Matches(block, @"(?m)^ *quorate ([^$\n]*?)( +#.*| && ssh .*)?$")
               select line.Groups[1].Value.Replace('"', ' ').Replace('\'', '"'),
        ];

        Assert.NotEmpty(examples);
        Findings.AssertNone(
            "Correct these examples.",
            from line in examples
            from error in root.Parse(ApplyCommand.WithDefaultWait([.. CommandLineParser.SplitCommandLine(line)])).Errors
            select $"{line}: {error.Message}");
    }

    private static string Index(Command[] commands) => "## Commands by task\n\n| Task | Commands |\n|---|---|\n" + string.Join('\n',
        from task in CommandGroup.All
        let links = task.Words.Select(word => commands.Any(one => one.Name == word) ? $"[{word}](#quorate-{word})" : word)
        select $"| {task.Title} | {string.Join(", ", links)} |");

    private static IEnumerable<string> OwnExamples(string name, Command command) =>
        CommandGroup.ExamplesOf(name).Except(command.Subcommands.SelectMany(child => CommandGroup.ExamplesOf($"{name} {child.Name}")));

    /// <summary>Hidden commands are run by systemd units.</summary>
    private static IEnumerable<string> WithoutJson(Command command) => command.Hidden ? [] :
    [
        .. command.Action is null || command.Options.Any(option => option.Name == "--json") ? [] : new[] { command.Name },
        .. command.Subcommands.SelectMany(WithoutJson).Select(child => $"{command.Name} {child}"),
    ];

    /// <summary>The table of the managed program, which is a local function of its entry point.</summary>
    private static AdminCommands Admin() => (AdminCommands)typeof(DemoCommand).Assembly.EntryPoint!.DeclaringType!
        .GetMethods(BindingFlags.Static | BindingFlags.NonPublic).Single(method => method.ReturnType == typeof(AdminCommands))
        .Invoke(null, null)!;

    /// <summary>The most frequent description of each argument, if at least three commands have it.</summary>
    private static string[] CommonRows(Command[] commands) =>
    [
        .. commands.SelectMany(WithChildren).SelectMany(Rows).GroupBy(row => row).Where(same => same.Count() >= 3)
            .OrderByDescending(same => same.Count()).Select(same => same.Key).DistinctBy(row => row.Split('`')[1])
            .Order(StringComparer.Ordinal),
    ];

    private static IEnumerable<Command> WithChildren(Command command) =>
        command.Subcommands.Where(child => !child.Hidden).SelectMany(WithChildren).Prepend(command);

    /// <summary>The introduction covers <c>--json</c>, unless its help text says more.</summary>
    private static IEnumerable<Option> Options(Command command) => command.Options.Where(option => !option.Hidden
        && !Regex.IsMatch(Text(option), @"^Print (the \w+ as )?JSON(, and the progress to standard error)?\.$"));

    private static IEnumerable<string> Rows(Command command) => command.Arguments.Select(argument => Row(argument.Name, argument))
        .Concat(Options(command).Select(option => Row(Usage(option), option)));

    private static IEnumerable<string> Describe(string parent, Command command, string[] common)
    {
        string name = $"{parent} {command.Name}";
        string[] arguments =
        [
            .. command.Arguments.Select(Usage),
            .. Options(command).Where(option => common.Contains(Row(Usage(option), option))).Select(option => $"[{option.Name}]"),
        ];
        string examples = string.Join('\n', OwnExamples(name, command));
        string[] paragraphs =
        [
            $"{(parent.Contains(' ') ? "###" : "##")} {name}",
            arguments.Length > 0 ? $"`{string.Join(' ', arguments)}`" : "",
            Text(command),
            string.Join('\n', Rows(command).Except(common)),
            command.Action is null || examples == name ? "" : $"```\n{examples}\n```",
        ];
        return paragraphs.Where(paragraph => paragraph.Length > 0)
            .Concat(command.Subcommands.Where(child => !child.Hidden).SelectMany(child => Describe(name, child, common)));
    }

    private static string Usage(Argument argument)
    {
        string name = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 || argument.HasDefaultValue ? $"[{name}]" : name;
    }

    private static string Usage(Option option) => string.Join(", ", option.Aliases.Order(StringComparer.Ordinal).Append(option.Name))
        + (option.ValueType == typeof(bool) ? "" : $" {option.HelpName ?? "VALUE"}");

    private static string Row(string usage, Symbol symbol)
    {
        // Only numbers: other defaults can depend on the machine.
        string note = symbol switch
        {
            Option { Required: true } => " Required.",
            Option { HasDefaultValue: true } option when option.GetDefaultValue() is (int or long or double) and var number =>
                FormattableString.Invariant($" Default: {number}."),
            _ => "",
        };
        return $"- `{usage}`: {Text(symbol)}{note}";
    }

    private static string Text(Symbol symbol)
    {
        Assert.False(string.IsNullOrEmpty(symbol.Description), $"{symbol.Name} has no help text");
        return string.Concat(symbol.Description.ReplaceLineEndings(" ")
            .Select(letter => letter is '|' or '<' ? $"\\{letter}" : $"{letter}"));
    }
}
