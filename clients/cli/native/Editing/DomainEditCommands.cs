using System.CommandLine;
using Quorate.Model.Editing;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate domain add|set|remove</c>.</summary>
internal static class DomainEditCommands
{
    private const string Attributes = "ordered, restricted and nofailback, each 0 (default) or 1; failback_delay, such as 5m.";

    public static Command Create()
    {
        Argument<string> domain = new("DOMAIN") { Description = "The failover domain's name." };
        Option<string[]> nodes = new("--nodes")
        {
            Description = "All members. With ordered=1, the default priority is the position in this list.",
            HelpName = "NODE[:PRIORITY],...",
        };
        return new("domain", "Add, change or remove a failover domain.")
        {
            new EditCommand("add", "Add a failover domain.") { domain, nodes }
                .WithAttributes(canUnset: false, Attributes)
                .Edits((parsed, text, values) => DomainEdits.Add(text, parsed.GetRequiredValue(domain), Members(parsed), values)),
            new EditCommand("set", "Change a failover domain. Its services may move; check with --dry-run.") { domain, nodes }
                .WithAttributes(canUnset: true, Attributes)
                .Edits((parsed, text, values) => DomainEdits.Set(text, parsed.GetRequiredValue(domain), Members(parsed), values)),
            new EditCommand("remove", "Remove a failover domain that no service uses.") { domain }
                .Edits((parsed, text, _) => DomainEdits.Remove(text, parsed.GetRequiredValue(domain))),
        };

        string[] Members(ParseResult parsed) =>
            [.. (parsed.GetValue(nodes) ?? []).SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries))];
    }
}
