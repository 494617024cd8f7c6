using System.CommandLine;

using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Commands;

namespace Quorate.Cli.Commands;

/// <summary>Builds the subcommand for each of <see cref="CommandCatalogue.Subcommands"/>.</summary>
/// <remarks>Source: clusvcadm(8) options -e -d -s -R -r -Z -U -c; rgmanager.md 5.1.</remarks>
internal static class ServiceCommands
{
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

    private static readonly Option<bool> Force =
        new("--force") { Description = "Accept a node on which the service's verification fails." };

    private static readonly Option<bool> Hold = new("--hold") { Description = "The default." };

    /// <summary>Rule S11: the only word that frees a service whose stop was never proven, beside a proof.</summary>
    private static readonly Option<string?> ConfirmStoppedOn = new("--confirm-stopped")
    {
        Description = "Confirm that a service that failed to stop is not running on NODE. Check first: a second "
            + "instance can corrupt shared data.",
        HelpName = "NODE",
    };

    public static Command Create(CommandDescription description)
    {
        string verb = description.Name;
        bool takesSeconds = description.Arguments.Contains("seconds");
        Argument<string> service = new("SERVICE") { Description = "The service. The default type is 'service:'." };
        TargetNode node = new(isRequired: description.NeedsNode);
        WaitOptions waiting = new(
            verb == "restart" ? $"{WaitOptions.WaitSecondsDefault}, or {WaitOptions.ChecksSecondsDefault} with --rolling" : null);
        Command command = new(verb, description.Help?.Summary) { service };
        if (description.TakesNode)
        {
            node.AddTo(command);
        }

        waiting.AddTo(command);
        Array.ForEach<Option>(takesSeconds ? [Duration] : VariantsOf(verb), command.Options.Add);
        command.SetAction(async (parsed, cancellation) =>
        {
            ServiceName name = ServiceName.Parse(parsed.GetRequiredValue(service));
            string? confirmed = verb == "disable" ? parsed.GetValue(ConfirmStoppedOn) : null;
            string? flag = verb == "restart" && parsed.GetValue(Rolling) ? Rolling.Name : null;
            string? resource = verb == "restart" ? parsed.GetValue(Resource) : null;
            string asked = confirmed is not null ? "confirm-stopped" : resource is not null ? "restart-resource" : verb + flag?[1..];
            CommandRequest request = new()
            {
                Node = description.TakesNode ? node.Value(parsed) : confirmed,
                Resource = resource,
                Seconds = takesSeconds ? parsed.GetValue(Duration) : null,
                IsForced = verb == "relocate" && parsed.GetValue(Force) ? true : null,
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

    /// <summary>The options of single commands. Most select another command of the catalogue.</summary>
    private static Option[] VariantsOf(string verb) => verb switch
    {
        "disable" => [ConfirmStoppedOn],
        "stop" => [Hold],
        "relocate" => [Force],
        "restart" => [Rolling, Resource],
        _ => [],
    };
}
