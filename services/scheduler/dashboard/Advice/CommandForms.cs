using Quorate.Contracts;
using Quorate.Contracts.Commands;

namespace Quorate.Scheduler.Dashboard.Advice;

/// <summary>The arguments of an advised command. Null stands for a placeholder or an omitted argument.</summary>
internal sealed record AdvisedArguments(string Text, ServiceName? Service, string? Node = null, string? Other = null);

/// <summary>The words after <c>quorate</c>, with placeholders in capitals, and their equivalent in the dashboard.</summary>
internal sealed record CommandForm(string[] Words, Func<AdvisedArguments, TextPart> Create, bool HasDialog = false);

/// <summary>The dashboard's equivalent of every <c>quorate</c> command. A test compares this table with the command line.</summary>
internal static class CommandForms
{
    public const string OnMachine = "in a shell on that machine";

    private const string OnServer = "in a shell on a server";

    /// <summary>The longest match is used, and of equally long ones the first.</summary>
    public static readonly IReadOnlyList<CommandForm> All =
    [
        .. CommandCatalogue.Subcommands.Select(command => Dialog($"{command.Name} SERVICE", command.Name)),
        .. from command in CommandCatalogue.Subcommands.Where(one => one.TakesNode)
           from option in new[] { "--node", "-n" }
           select Dialog($"{command.Name} SERVICE {option} NODE", command.Name),
        Dialog("disable SERVICE --confirm-stopped NODE", Commands.ConfirmStopped),
        Dialog("stop SERVICE --hold", "stop-hold"),
        Page("fence log NODE", given => given.Node is { } node ? Links.Node(new(node), "fencing") : "#/fencing"),
        Dialog("fence ack NODE", OrderName.AcknowledgeFence),
        Dialog("fence NODE", OrderName.Fence),
        Dialog("drain NODE", OrderName.Drain),
        Dialog("drain NODE --allow-restart", Commands.DrainRestarting),
        Dialog("undrain NODE", OrderName.Undrain),
        Dialog("roll resume", CommandCatalogue.ResumeRollName),
        Dialog("roll cancel", CommandCatalogue.CancelRollName),
        Dialog("simulate --down NODE", Commands.SimulateLoss),
        Dialog("maintenance on", OrderName.MaintenanceOn),
        Dialog("maintenance off", OrderName.MaintenanceOff),
        Dialog("lock", OrderName.Lock),
        Dialog("unlock", OrderName.Unlock),
        Dialog("arbiter accept", OrderName.AcceptArbiter),

        .. Pages(_ => "#/overview?show=summary", "status", "service list", "node list"),
        .. Pages(OfService("resources"), "status SERVICE", "status SERVICE --watch"),
        .. Pages(OfService("cause"), "why SERVICE", "wait SERVICE"),
        Page("history SERVICE", OfService("history")),
        Page("logs SERVICE", OfService("output")),
        .. Pages(_ => "#/roll", "roll status", "roll status --watch"),
        Page("events", _ => "#/timeline?show=events"),
        Page("operations", _ => "#/operations"),
        Page("messages", _ => "#/messages"),
        Page("explain NUMBER", given => $"#/messages{Links.Query(("number", given.Other), ("service", given.Service))}"),
        .. Pages(_ => "#/doctor", "doctor", "diff SERVICE", "simulate", "device test"),
        Page("arbiter status", _ => "#/database"),
        .. Pages(_ => "#/queues", "queues", "queues show ID", "queues replay ID", "queues drop ID", "queues drop ID --yes"),
        .. Pages(given => Links.Agent(given.Other), "agents list", "agents describe TYPE"),
        Page("service add", _ => "#/add"),
        .. Pages(
            _ => "#/configuration", "validate FILE", "config apply FILE", "config diff FILE", "config show", "config edit",
            "config history", "config rollback", "service set", "service remove", "resource add", "resource set", "resource remove",
            "domain add", "domain set", "domain remove", "device set"),
        .. Pages(_ => "#/fencing", "device add", "device remove", "device list"),
        .. Pages(_ => "#/alerts", "alert add", "alert list", "alert test", "alert remove"),
        Page("availability SERVICE", OfService("availability")),
        .. Pages(_ => "#/tokens", "token add", "token list", "token expire", "token revoke"),
        .. Shell(OnServer, "backup", "restore", "rotate", "scrape-config"),

        .. Shell(
            OnServer, "token new", "certificates renew", "database upgrade", "node token", "node remove", "node pair", "broker separate",
            "broker credentials"),
        .. Shell(OnServer, "broker users", "fence NODE --force", "fence ack NODE --start-alone", "database grant", "database revoke"),
        .. Shell(OnMachine, "init", "join", "node refresh", "node resume", "health", "import pacemaker", "report"),
        .. Shell("in a shell on any node", "timing", "rg_test", "demo", "drill", "attributes", "attributes set", "attributes delete"),
        .. Shell("in a shell on any node", "roll", "node wait", "drain NODE --force", "undrain NODE --return", "config revert"),
    ];

    private static CommandForm Dialog(string words, string command) => new(
        words.Split(' '),
        given => new TextPart.Command(given.Text, new(command, Commands.IsOfService(command) ? given.Service : null, given.Node)),
        HasDialog: true);

    private static CommandForm Page(string words, Func<AdvisedArguments, string> address) =>
        new(words.Split(' '), given => new TextPart.Page(given.Text, address(given)));

    private static IEnumerable<CommandForm> Pages(Func<AdvisedArguments, string> address, params string[] forms) =>
        forms.Select(words => Page(words, address));

    private static IEnumerable<CommandForm> Shell(string place, params string[] forms) =>
        forms.Select(words => new CommandForm(words.Split(' '), given => new TextPart.Shell(given.Text, place)));

    private static Func<AdvisedArguments, string> OfService(string section) =>
        given => given.Service is { } service ? Links.Service(service, section) : "#/overview?show=services";
}
