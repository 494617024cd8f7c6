using Quorate.Contracts.Commands;

namespace Quorate.Cli.Help;

/// <summary>Other spellings of commands, as users of similar tools type them. Only the words that name a command are replaced.</summary>
internal static class Synonyms
{
    public static string[] Resolve(string[] words) => words switch
    {
        ["--token-file", var file, .. var rest] => ["--token-file", file, .. Resolve(rest)],
        ["help", .. var rest] => [.. Resolve(rest), "-h"],
        ["version"] => ["--version"],
        ["start", .. var rest] => ["enable", .. rest],
        ["show", .. var rest] => ["status", .. rest],
        ["list" or "ls", "services" or "nodes", ..] => Resolve(words[1..]),
        ["list" or "ls" or "services", .. var rest] => ["service", "list", .. rest],
        ["nodes", .. var rest] => ["node", "list", .. rest],
        ["cluster", "status" or "init" or "join", ..] or ["node", "drain" or "undrain" or "fence" or "join", ..] => words[1..],
        ["service", "start" or "move" or "status" or "show" or "logs" or "history", ..] => Resolve(words[1..]),
        ["service", var word, ..] when CommandCatalogue.Subcommands.Any(command => command.Name == word) => words[1..],
        ["node", "status", .. var rest] => ["node", "list", .. rest],
        ["resource", "list" or "ls" or "status", .. var rest] => ["status", .. rest],
        ["service" or "node" or "device" or "token" or "agents", "ls", .. var rest] => [words[0], "list", .. rest],
        ["service" or "resource" or "domain" or "device" or "token", "create", .. var rest] => [words[0], "add", .. rest],
        ["service" or "resource" or "domain" or "device" or "node", "delete" or "rm", .. var rest] => [words[0], "remove", .. rest],
        ["service" or "resource" or "domain" or "device" or "node" or "token" or "config", "help"] => [words[0], "-h"],
        _ => words,
    };
}
