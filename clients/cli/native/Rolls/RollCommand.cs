using System.CommandLine;
using System.CommandLine.Parsing;
using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Cli.Drill;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Maintenance;

namespace Quorate.Cli.Rolls;

/// <summary><c>quorate roll</c>.</summary>
internal static class RollCommand
{
    public static Command Create()
    {
        Option<string?> run = new("--run") { Description = "A shell command to run as root on each drained node.", HelpName = "COMMAND" };
        Option<bool> reboot = new("--reboot") { Description = "Reboot each node, after the command if there is one." };
        Option<string?> nodes = new("--nodes") { Description = "Only these nodes, in this order.", HelpName = "A,B" };
        Option<int?> limit = DurationOption.Create("--time-limit", "Pause if one step, such as the command, takes longer. Default: 30m.");
        Option<bool> force = new("--force") { Description = "Take a node down even if a service, the quorum or recovery depends on it." };
        Option<bool> dryRun = new("--dry-run") { Description = "Only show the plan." };
        Option<bool> yes = new("--yes") { Description = "Do not ask for confirmation at a terminal." };
        (Option<bool> noWait, Option<bool> json) = (NoWaitOption(), JsonOutput.Option());
        Command command = new("roll", "Update or reboot all nodes, one at a time, while their services run on the others.")
        {
            run, reboot, nodes, limit, force, dryRun, yes, noWait, json, Status(), Resume(), Cancel(),
        };
        foreach (Command subcommand in command.Subcommands)
        {
            subcommand.Validators.Add(result =>
            {
                if ((result.Parent as CommandResult)?.Children.OfType<OptionResult>().FirstOrDefault(one => !one.Implicit) is { } option)
                {
                    result.AddError($"{option.Option.Name} cannot precede {subcommand.Name}");
                }
            });
        }

        command.SetAction(async (parsed, cancellation) =>
        {
            StartRoll request = new()
            {
                RequestId = NewId(), Command = parsed.GetValue(run), Reboots = parsed.GetValue(reboot), IsForced = parsed.GetValue(force),
                TimeLimitSeconds = parsed.GetValue(limit),
            };
            if (RollPlan.FaultOf(request) is { } fault)
            {
                Console.Error.WriteLine(request is { Command: null, Reboots: false }
                    ? "quorate: roll needs --run COMMAND, --reboot, or both. To see the last one: quorate roll status"
                    : $"quorate: {fault}");
                return ExitCode.Usage;
            }

            using ClusterApi api = ClusterApi.FromEnvironment();
            string path = ApiPath.Of("api/roll/plan", ("nodes", parsed.GetValue(nodes)));
            if (await api.TryRequestAsync(HttpMethod.Get, path, ApiJson.Default.RollView, cancellation) is not { } plan)
            {
                return ExitCode.Usage;
            }

            bool isJson = parsed.GetValue(json);
            RollText.Print(plan with { Command = request.Command, Reboots = request.Reboots == true }, isJson, parsed.GetValue(dryRun));
            bool isRefused = plan.Reason.Length > 0 && request.IsForced != true;
            if (parsed.GetValue(dryRun))
            {
                return isRefused ? ExitCode.Refused : ExitCode.Done;
            }

            // The scheduler gives the reasons of a refusal.
            return !isRefused && !parsed.GetValue(yes) && !DrillCommand.Confirm() ? ExitCode.Refused : await SendAsync(
                api, "roll", request with { Nodes = [.. plan.Nodes.Select(node => node.Name)] }, !parsed.GetValue(noWait), isJson,
                cancellation);
        });
        return command;
    }

    private static string NewId() => Guid.NewGuid().ToString("N");

    private static Option<bool> NoWaitOption() => new("--no-wait") { Description = "Return at once instead of showing the progress." };

    private static Command Status()
    {
        Option<bool> watch = new("--watch") { Description = "Show the progress until the roll pauses or ends." };
        Option<bool> json = JsonOutput.Option();
        Command command = new("status", "Show the current or last roll. The exit status is 1 if it is paused.") { watch, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            RollView roll = await api.GetAsync("api/roll", ApiJson.Default.RollView, cancellation);
            if (parsed.GetValue(watch) && roll.State == "running")
            {
                return await new RollProgress(api, parsed.GetValue(json)).FollowAsync(cancellation);
            }

            RollText.Print(roll, parsed.GetValue(json), isResult: true);
            return roll.State == "paused" ? ExitCode.Refused : ExitCode.Done;
        });
        return command;
    }

    private static Command Resume()
    {
        (Option<bool> noWait, Option<bool> json) = (NoWaitOption(), JsonOutput.Option());
        Command command = new("resume", "Continue a paused roll. A command that has failed is not repeated.") { noWait, json };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            return await SendAsync(
                api, "roll resume", new ResumeRoll { RequestId = NewId() }, !parsed.GetValue(noWait), parsed.GetValue(json), cancellation);
        });
        return command;
    }

    private static Command Cancel()
    {
        Option<bool> json = JsonOutput.Option();
        Command command = new("cancel", "End the roll. Its current node stays drained, and a running command continues.") { json };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            CancelRoll request = new() { RequestId = NewId() };
            return await SendAsync(api, "roll cancel", request, follows: false, parsed.GetValue(json), cancellation);
        });
        return command;
    }

    private static async Task<int> SendAsync(
        ClusterApi api, string what, ICommand request, bool follows, bool isJson, CancellationToken cancellation)
    {
        CommandReply reply = await api.PostAsync(CommandRoute.Of(request), wait: null, cancellation);
        return follows && reply.Result == ResultCode.Success
            ? await new RollProgress(api, isJson).FollowAsync(cancellation)
            : Outcome.Of(what, reply, wait: null).Print(isJson);
    }
}
