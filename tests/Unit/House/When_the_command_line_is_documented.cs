using System.CommandLine;
using System.Reflection;
using Quorate.Cli;
using Quorate.Cli.Demo;

namespace Quorate.Tests.Unit.House;

/// <summary>docs/cli-reference.md is generated from the commands' help texts; <c>QUORATE_REWRITE=1</c> rewrites it.</summary>
public sealed class When_the_command_line_is_documented
{
    private const string Introduction = """
        # Command reference

        This page is generated from the help texts. [Command line](cli.md) has an overview, the exit codes and rgmanager's tools.
        Every command also takes `--help` and `--token-file FILE`. Put `--` before a name that begins with `-`.
        """;

    [Fact]
    public void The_reference_has_every_command_and_option()
    {
        string file = Path.Combine(Repository.Root, "docs", "cli-reference.md");
        IEnumerable<string> sections = CommandLine.Subcommands.Concat(Admin().Subcommands)
            .OrderBy(entry => entry.Word, StringComparer.Ordinal).SelectMany(entry => Describe("quorate", entry.Create()));

        string page = string.Join("\n\n", sections.Prepend(Introduction)) + "\n";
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

    private static IEnumerable<string> Describe(string parent, Command command)
    {
        string name = $"{parent} {command.Name}";
        Option[] options = [.. command.Options.Where(option => !option.Hidden)];
        string[] rows =
        [
            .. command.Arguments.Select(argument => Row(argument.Name, argument)),
            .. options.Select(option => Row(Usage(option), option)),
        ];
        string usage = string.Join(' ', command.Arguments.Select(Usage).Prepend(name)) + (options.Length > 0 ? " [OPTIONS]" : "");
        string[] paragraphs =
        [
            $"{(parent.Contains(' ') ? "###" : "##")} {name}",
            Text(command),
            command.Arguments.Count > 0 ? $"`{usage}`" : "",
            rows.Length > 0 ? $"| Argument | Meaning |\n|---|---|\n{string.Join('\n', rows)}" : "",
        ];
        return paragraphs.Where(paragraph => paragraph.Length > 0)
            .Concat(command.Subcommands.Where(child => !child.Hidden).SelectMany(child => Describe(name, child)));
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
        return $"| `{usage.Replace("|", "\\|", StringComparison.Ordinal)}` | {Text(symbol)}{note} |";
    }

    private static string Text(Symbol symbol)
    {
        Assert.False(string.IsNullOrEmpty(symbol.Description), $"{symbol.Name} has no help text");
        return string.Concat(symbol.Description.ReplaceLineEndings(" ")
            .Select(letter => letter is '|' or '<' ? $"\\{letter}" : $"{letter}"));
    }
}
