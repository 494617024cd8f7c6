using Quorate.Contracts.Commands;

namespace Quorate.Cli.Help;

/// <summary>The commands for one task. A command belongs to the group that has its examples.</summary>
/// <param name="Title">The heading in the help and in the reference.</param>
/// <param name="Examples">Command lines without the program's name. The overview shows the first.</param>
internal sealed record CommandGroup(string Title, params string[] Examples)
{
    /// <summary>In the order in which a new user needs them.</summary>
    public static IReadOnlyList<CommandGroup> All { get; } =
    [
        new("Get started",
            "init --nodes alpha,beta,gamma", "join TOKEN",
            "service add web --address 192.0.2.100 --unit nginx --check http://192.0.2.100/",
            "service add shop --address 192.0.2.101 --compose /srv/shop",
            "service list", "service set web recovery=relocate", "service remove web",
            "status", "status web", "doctor", "diff web", "drill web", "drill --fence beta", "demo"),
        new("Start, stop and move services",
            // A relocation is the first example, which the overview shows.
            [.. ExamplesIn(HelpGroup.Control).OrderBy(line => !line.StartsWith("relocate ", StringComparison.Ordinal)),
            "wait web --node beta --timeout 120"]),
        new("Find out what happened",
            "why web", "logs web", "history web --last 50", "events --follow", "operations --service web", "explain 33", "messages",
            "availability web --since 7d", "health http://127.0.0.1:8082", "report --since 2h",
            "alert add ops --mail ops@example.com --smtp smtp://mail.example.com", "alert test ops", "alert list", "alert remove ops"),
        new("Change the configuration",
            "resource add web ip address=192.0.2.102/24", "resource set web check:web interval=5s", "resource remove web check:web",
            "domain add front ordered=1 --nodes alpha,beta", "domain set front nofailback=1", "domain remove front",
            "device add power-beta fence_ipmilan ip=198.51.100.12 username=admin --secret password --nodes beta",
            "device set power-beta delay=5", "device remove power-beta", "device list", "device test",
            "config show", "config edit", "config diff cluster.conf", "config apply cluster.conf --wait 300", "config history",
            "config diff 6 7", "config revert 7",
            "config rollback", "attributes", "attributes set beta rack 2", "attributes delete beta rack",
            "agents list", "agents describe ip", "validate cluster.conf", "simulate --down alpha", "timing cluster.conf",
            "import pacemaker cib.xml"),
        new("Do planned work",
            ["roll --reboot", "roll --run /usr/local/sbin/patch --reboot", "roll status", "roll resume", "roll cancel",
            "drain beta", "node wait beta", "undrain beta --return",
            .. ExamplesIn(HelpGroup.PlannedWork), "maintenance on", "maintenance off", "lock", "unlock",
            "node list", "node token", "node remove gamma", "node pair", "node refresh --restart", "node resume",
            "backup cluster.backup", "database upgrade --dry-run", "database grant", "database revoke"]),
        new("Recover from a failure",
            ["fence log", "fence beta", "fence ack beta", .. ExamplesIn(HelpGroup.Recovery), "restore cluster.backup",
            "arbiter status", "arbiter accept", "queues", "queues show ID", "queues replay --all", "queues drop ID --yes"]),
        new("Manage access",
            "token add monitoring --role observer --for 90d", "token add shop-team --role responder --service shop",
            "token list", "token expire monitoring --in 7d", "token revoke monitoring",
            "token new --role operator --name deploy --file /etc/quorate/tokens",
            "broker credentials operator --json", "scrape-config",
            "broker users --secrets /etc/quorate/secrets --print", "broker separate", "certificates renew", "rotate"),
        new("Use rgmanager's tools",
            "clusvcadm -r web -m beta", "clustat", "rg_test test cluster.conf", "clulog -s 5 started", "clufindhostname -i 192.0.2.11",
            "clurmtabd /srv/nfs"),
    ];

    public IEnumerable<string> Words => Examples.Select(example => example.Split(' ')[0]).Distinct();

    /// <summary>The examples of a command, such as <c>quorate service</c>, and of its subcommands.</summary>
    public static IEnumerable<string> ExamplesOf(string command) => All.SelectMany(group => group.Examples)
        .Select(example => $"quorate {example}").Where(example => $"{example} ".StartsWith($"{command} ", StringComparison.Ordinal));

    private static IEnumerable<string> ExamplesIn(HelpGroup group) => CommandCatalogue.Subcommands.Select(command => command.Help)
        .OfType<CommandHelp>().Where(help => help.Group == group).SelectMany(help => help.Examples);
}
