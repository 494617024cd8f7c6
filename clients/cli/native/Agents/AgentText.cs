using Quorate.Cli.Editing;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Agents;

/// <summary>The text output of <c>quorate agents</c>.</summary>
internal static class AgentText
{
    private const int Columns = 80;

    public static string Of(AgentsView list) => EditText.Join(list.Agents.SelectMany(agent => agent.Nodes.Count == 0
        ? Wrap($"{agent.Name,-13} ", agent.Summary)
        : [agent.Nodes.Count == list.Nodes.Count ? agent.Name : $"{agent.Name} (only on {string.Join(", ", agent.Nodes)})"]));

    public static string Of(AgentView agent) => EditText.Join(
    [
        .. Wrap("", $"{agent.Name}: {agent.Summary}"),
        .. agent.Description.Split('\n', StringSplitOptions.RemoveEmptyEntries).SelectMany(paragraph => Wrap("", paragraph).Prepend("")),
        "",
        "Parameters:",
        .. agent.Parameters.SelectMany(parameter => Wrap("      ", parameter.Description).Prepend(Heading(parameter))),
    ]);

    private static string Heading(AgentParameterView parameter)
    {
        string?[] facts = [parameter.IsRequired ? "required" : null, parameter.Type, parameter.Default?.Insert(0, "default ")];
        string known = string.Join(", ", facts.OfType<string>());
        return known.Length == 0 ? $"  {parameter.Name}" : $"  {parameter.Name} ({known})";
    }

    private static List<string> Wrap(string prefix, string text)
    {
        List<string> lines = [];
        foreach (string word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (lines is [.., var last] && last.Length + word.Length < Columns)
            {
                lines[^1] = $"{last} {word}";
            }
            else
            {
                lines.Add((lines.Count == 0 ? prefix : new string(' ', prefix.Length)) + word);
            }
        }

        return lines;
    }
}
