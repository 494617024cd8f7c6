using System.CommandLine;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Cli.Fence;

/// <summary><c>quorate fence NODE</c>, <c>fence ack NODE</c> and <c>fence log [NODE]</c>.</summary>
/// <remarks>Source: fence_node(8), fence_ack_manual(8); DESIGN 3, S6.</remarks>
internal static class FenceCommand
{
    /// <summary>The subcommand with its own ones.</summary>
    public static Command Create()
    {
        Argument<string> node = new("NODE")
        {
            Description = "The node to fence, even if it is online. Its services start elsewhere once fencing is confirmed.",
        };
        Command command = new("fence",
            "Fence a node with its fence devices, confirm manual fencing, or show fencing attempts.") { Acknowledge(), Log() };
        command.Arguments.Add(node);
        AddOrder(command, "fence", node, (_, api, name, request, wait, cancellation) => api.FenceAsync(name, request, wait, cancellation));
        return command;
    }

    private static Command Acknowledge()
    {
        Argument<string> node = new("NODE") { Description = "The lost node." };
        Command acknowledge = new("ack",
            "Confirm that a lost node is powered off, so that its services can start elsewhere. Check first: "
            + "if it is still running, shared data can be corrupted.") { node };
        Option<bool> alone = new("--start-alone")
        {
            Description = "On a server of a pair that booted without the other: start, and discard changes that only the other has.",
        };
        acknowledge.Options.Add(alone);
        AddOrder(acknowledge, "fence ack", node, (parsed, api, name, request, wait, cancellation) =>
            PeerAcknowledgement.Find(name) is { } status
                ? PeerAcknowledgement.RunAsync(
                    status, parsed.GetValue(alone),
                    () => api.AcknowledgeFenceAsync(name, request with { RequestId = Guid.NewGuid().ToString("N") }, wait, cancellation),
                    cancellation)
                : api.AcknowledgeFenceAsync(name, request, wait, cancellation));
        return acknowledge;
    }

    private static void AddOrder(
        Command command, string words, Argument<string> node,
        Func<ParseResult, ClusterApi, NodeName, CommandRequest, TimeSpan?, CancellationToken, Task<CommandReply>> order)
    {
        Option<string?> incarnation = new("--incarnation")
        {
            Description = "The node's incarnation, from status --json. Default: the current one.",
            HelpName = "ID",
        };
        WaitOptions waiting = new();
        command.Options.Add(incarnation);
        waiting.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            NodeName name = new(parsed.GetRequiredValue(node));
            CommandRequest request = new() { RequestId = waiting.RequestId(parsed), Incarnation = parsed.GetValue(incarnation) };
            TimeSpan? wait = waiting.Wait(parsed);
            using ClusterApi api = ClusterApi.FromEnvironment();
            CommandReply reply = await ProgressLine.WhileAsync(order(parsed, api, name, request, wait, cancellation), $"fencing {name}");
            return Outcome.Of($"{words} {name}", reply, wait).Print(waiting.IsJson(parsed));
        });
    }

    private static Command Log()
    {
        Argument<string?> node = new("NODE") { Description = "Show only attempts to fence this node.", Arity = ArgumentArity.ZeroOrOne };
        Option<bool> json = JsonOutput.Option();
        Command log = new("log", "Show fence agent calls and their results.") { node, json };
        log.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            IReadOnlyList<FenceAttempted> attempts = await api.GetFencingAsync(parsed.GetValue(node), cancellation);
            if (parsed.GetValue(json))
            {
                await Console.Out.WriteLineAsync(JsonSerializer.Serialize(attempts, ApiJson.Default.IReadOnlyListFenceAttempted));
                return ExitCode.Done;
            }

            foreach (FenceAttempted attempt in attempts)
            {
                await Console.Out.WriteLineAsync(FenceLog.Line(attempt));
            }

            if (attempts.Count == 0)
            {
                await Console.Error.WriteLineAsync("No fencing attempts are recorded.");
            }

            return ExitCode.Done;
        });
        return log;
    }
}
