using System.CommandLine;

using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;

namespace Quorate.Cli.Commands;

/// <summary>The commands about one service: <c>enable disable stop restart relocate migrate freeze unfreeze convalesce</c>.</summary>
/// <remarks>Source: clusvcadm(8) options -e -d -s -R -r -Z -U -c; rgmanager.md 5.1.</remarks>
internal static class ServiceCommands
{
    public static Command Enable() => Create("enable", "Enable and start a service (also: start).", takesNode: true);

    public static Command Disable()
    {
        Command command = Create("disable", "Stop a service and keep it stopped until it is enabled.", takesNode: false);
        command.Options.Add(ConfirmStoppedOn);
        return command;
    }

    public static Command Stop()
    {
        Command command = Create("stop", "Stop a service until it is enabled.", takesNode: false);
        command.Options.Add(Hold);
        return command;
    }

    public static Command Restart()
    {
        Command command = Create("restart", "Stop a service and start it again on the same node.", takesNode: false);
        command.Options.Add(Rolling);
        command.Options.Add(Resource);
        return command;
    }

    public static Command Ban()
    {
        Command command = Create("ban", "Keep a service off a node. If it runs there, it moves.", takesNode: true);
        command.Options.Add(Duration);
        return command;
    }

    public static Command Unban() => Create("unban", "Let a service run on a node again.", takesNode: true);

    public static Command Relocate() => Create("relocate", "Move a service to another node.", takesNode: true);

    public static Command Migrate() => Create("migrate",
        "Migrate a running virtual machine to another node. The vm must have no child resources.", takesNode: true);

    public static Command Freeze() => Create("freeze",
        "Suspend recovery and relocation of a service until it is unfrozen.", takesNode: false);

    public static Command Unfreeze() => Create("unfreeze", "Resume management of a frozen service.", takesNode: false);

    public static Command Convalesce() => Create("convalesce",
        "Restart the failed non-critical resources of a service (flag partial).", takesNode: false);

    public static Command Unpark() => Create("unpark",
        "Resume management of a service that was quarantined after an internal error (flag parked). Check "
        + "first where it is running.", takesNode: false);

    private static readonly Option<int?> Duration = DurationOption.Create("--for", "How long it lasts, such as 2h. Default: no limit.");

    private static readonly Option<string?> Resource = new("--resource")
    {
        Description = "Restart only this resource and those that depend on it.",
        HelpName = "[TYPE:]NAME",
    };

    private static readonly Option<bool> Rolling = new("--rolling")
    {
        Description = "For a clone: restart each instance when the previous one works, and switch over before that of the primary.",
    };

    private static readonly Option<bool> Hold = new("--hold") { Description = "The default." };

    /// <summary>Rule S11: the only word that frees a service whose stop was never proven, beside a proof.</summary>
    private static readonly Option<string?> ConfirmStoppedOn = new("--confirm-stopped")
    {
        Description = "Confirm that a service that failed to stop is not running on NODE. Check first: a second "
            + "instance can corrupt shared data.",
        HelpName = "NODE",
    };

    private static Command Create(string verb, string description, bool takesNode)
    {
        Argument<string> service = new("SERVICE") { Description = "The service. The default type is 'service:'." };
        TargetNode node = new(isRequired: verb is "ban" or "unban");
        WaitOptions waiting = new(
            verb == "restart" ? $"{WaitOptions.WaitSecondsDefault}, or {WaitOptions.ChecksSecondsDefault} with --rolling" : null);
        Command command = new(verb, description) { service };
        if (takesNode)
        {
            node.AddTo(command);
        }

        waiting.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            ServiceName name = ServiceName.Parse(parsed.GetRequiredValue(service));
            string? confirmed = verb == "disable" ? parsed.GetValue(ConfirmStoppedOn) : null;
            string? flag = verb == "restart" && parsed.GetValue(Rolling) ? Rolling.Name : null;
            string? resource = verb == "restart" ? parsed.GetValue(Resource) : null;
            string asked = confirmed is not null ? "confirm-stopped" : resource is not null ? "restart-resource" : verb + flag?[1..];
            CommandRequest request = new()
            {
                Node = takesNode ? node.Value(parsed) : confirmed,
                Resource = resource,
                Seconds = verb == "ban" ? parsed.GetValue(Duration) : null,
                RequestId = waiting.RequestId(parsed),
            };
            TimeSpan? wait = waiting.Wait(parsed, awaitsChecks: flag == Rolling.Name);
            using ClusterApi api = ClusterApi.FromEnvironment();
            string route = verb == "stop" ? "stop-hold" : asked;
            CommandReply reply = await ProgressLine.WhileAsync(api.OrderAsync(name, route, request, wait, cancellation), api, name);
            if (asked is "disable" or "stop" && reply.Result == ResultCode.Success)
            {
                reply = Outcome.WithCopies(reply, await api.GetServiceAsync(name, cancellation));
            }

            return Outcome.Of($"{(flag is null ? asked : $"{verb} {flag}")} {name}", reply, wait, request.Node)
                .Print(waiting.IsJson(parsed));
        });
        return command;
    }
}
