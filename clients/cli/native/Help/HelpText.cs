using System.CommandLine;
using Quorate.Cli.Display;

namespace Quorate.Cli.Help;

/// <summary>The overview of all commands, and the examples below a command's help. deploy/package/manuals.py parses both.</summary>
internal static class HelpText
{
    private const int TermWidth = 21;

    public static IEnumerable<string> Overview(Command root, int width) =>
    [
        "Description:",
        .. (root.Description ?? "").Split('\n').SelectMany(line => Terminal.Wrap("  ", line, 2, width)),
        "",
        "Usage:",
        "  quorate COMMAND [options]",
        "  quorate help COMMAND",
        .. CommandGroup.All.SelectMany(group => Section(group, root, width)),
        "",
        "Options:",
        .. root.Options.SelectMany(option => Row($"{option.Name} {option.HelpName}", option.Description ?? "", width)),
    ];

    public static IEnumerable<string> Examples(string command) =>
        CommandGroup.ExamplesOf(command).ToArray() is [_, ..] examples ? ["Examples:", .. examples.Select(line => $"  {line}")] : [];

    private static IEnumerable<string> Section(CommandGroup group, Command root, int width) =>
    [
        "",
        $"{group.Title}:",
        .. from word in @group.Words
           join command in root.Subcommands on word equals command.Name
           from line in Row(word, $"{command.Description?.Split(". ")[0].TrimEnd('.')}.", width)
           select line,
        $"  Example: quorate {group.Examples[0]}",
    ];

    private static IEnumerable<string> Row(string term, string text, int width) =>
        Terminal.Wrap($"  {term}  ".PadRight(TermWidth), text, TermWidth, width);
}
