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
        Argument<string[]> node = new("NODE")
        {
            Arity = ArgumentArity.ExactlyOne,

            // The library's own conversion to an array needs an arity above one.
            CustomParser = result => [result.Tokens[0].Value],
            Description = "The node to fence, even if it is online. Its services start elsewhere once fencing is confirmed.",
        };
        Command command = new("fence",
            "Fence a node with its fence devices, confirm manual fencing, or show fencing attempts.") { Acknowledge(), Log() };
        command.Arguments.Add(node);
        Option<bool> force = new("--force")
        {
            Description = "Fence even if the database or the quorum depends on the node. Services on other nodes may stop.",
        };
        command.Options.Add(force);
        AddOrder(command, "fence", node, (parsed, api, names, request, wait, cancellation) =>
            PeerAcknowledgement.Find(new(names[0])) is { } status
                ? PeerFence.RunAsync(status, parsed.GetValue(force), cancellation)
                : api.FenceAsync(new(names[0]), request with { IsForced = parsed.GetValue(force) ? true : null }, wait, cancellation));
        return command;
    }

    private static Command Acknowledge()
    {
        Argument<string[]> node = new("NODE") { Description = "The lost nodes.", Arity = ArgumentArity.OneOrMore };
        Command acknowledge = new("ack",
            "Confirm that a lost node is powered off, so that its services can start elsewhere. Check first: "
            + "if it is still running, shared data can be corrupted.") { node };
        Option<bool> alone = new("--start-alone")
        {
            Description = "As root on a surviving server: start without the named servers, and discard changes that only they have.",
        };
        Option<bool> yes = new("--yes") { Description = "Do not ask at a terminal, although the node may still run its services." };
        acknowledge.Options.Add(alone);
        acknowledge.Options.Add(yes);
        AddOrder(acknowledge, "fence ack", node, async (parsed, api, names, request, wait, cancellation) =>
        {
            bool startsAlone = parsed.GetValue(alone);
            return (startsAlone ? await SurvivorStart.TryAsync(names, cancellation) : null)
                ?? await SendEachAsync(names, request, (name, own) => PeerAcknowledgement.SendAsync(
                    name, startsAlone, () => api.AcknowledgeFenceAsync(name, own, wait, cancellation),
                    () => api.AcknowledgeFenceAsync(name, own with { RequestId = Guid.NewGuid().ToString("N") }, wait, cancellation),
                    cancellation));
        }, (parsed, api, names, cancellation) => AcknowledgementPrompt.ConfirmAsync(api, names, parsed.GetValue(yes), cancellation));
        return acknowledge;
    }

    /// <summary>Sends a command for each node. The result is the first that is no success, with the reasons of all.</summary>
    internal static async Task<CommandReply> SendEachAsync(
        string[] nodes, CommandRequest request, Func<NodeName, CommandRequest, Task<CommandReply>> send)
    {
        if (nodes is [var only])
        {
            return await send(new(only), request);
        }

        List<CommandReply> replies = [];
        // The peer of a pair comes first, because the database waits for it.
        foreach (string node in nodes.OrderBy(node => PeerAcknowledgement.Find(new(node)) is null))
        {
            replies.Add(await send(new(node), request with { RequestId = $"{request.RequestId}-{node}" }));
        }

        CommandReply decisive = replies.Find(reply => reply.Result != ResultCode.Success) ?? replies[^1];
        return decisive with { Reasons = [.. replies.SelectMany(reply => reply.Reasons ?? [])] };
    }

    private static void AddOrder(
        Command command, string words, Argument<string[]> node,
        Func<ParseResult, ClusterApi, string[], CommandRequest, TimeSpan?, CancellationToken, Task<CommandReply>> order,
        Func<ParseResult, ClusterApi, string[], CancellationToken, Task<bool>>? confirm = null)
    {
        Option<string?> incarnation = new("--incarnation")
        {
            Description = "The node's incarnation, from status --json. Default: the current one.",
            HelpName = "ID",
        };
        WaitOptions waiting = new();
        command.Options.Add(incarnation);
        waiting.AddTo(command);
        command.Validators.Add(result =>
        {
            if (result.GetResult(incarnation) is not null && result.GetResult(node) is { Tokens.Count: > 1 })
            {
                result.AddError("--incarnation needs a single NODE");
            }
        });
        command.SetAction(async (parsed, cancellation) =>
        {
            string[] names = [.. parsed.GetRequiredValue(node).Distinct()];
            string name = string.Join(' ', names);
            CommandRequest request = new() { RequestId = waiting.RequestId(parsed), Incarnation = parsed.GetValue(incarnation) };
            TimeSpan? wait = waiting.Wait(parsed);
            using ClusterApi api = ClusterApi.FromEnvironment();
            CommandReply reply = confirm is not null && !await confirm(parsed, api, names, cancellation)
                ? SurvivorStart.Reply(ResultCode.Fail, "not confirmed; nothing was changed")
                : await ProgressLine.WhileAsync(order(parsed, api, names, request, wait, cancellation), $"fencing {name}");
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
                Console.Out.WriteLine(JsonSerializer.Serialize(attempts, ApiJson.Default.IReadOnlyListFenceAttempted));
                return ExitCode.Done;
            }

            Console.Out.WriteLines(attempts.Select(FenceLog.Line));
            if (attempts.Count == 0)
            {
                Console.Error.WriteLine("No fencing attempts are recorded.");
            }

            return ExitCode.Done;
        });
        return log;
    }
}
