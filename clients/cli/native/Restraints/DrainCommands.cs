using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Cli.Waiting;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Cli.Restraints;

/// <summary><c>quorate drain NODE</c> and <c>quorate undrain NODE</c>.</summary>
internal static class DrainCommands
{
    public static Command Drain() => Create("drain", isOn: true,
        "Move all services off a node and start none there until it is undrained. Waits until they work on other nodes.");

    public static Command Undrain() => Create("undrain", isOn: false, "Allow a drained node to run services again.");

    /// <summary>What a node still has, by name.</summary>
    public static IReadOnlyList<ServiceView> On(ClusterView cluster, NodeName node) => [.. cluster.Services.Where(service => service.Owner == node)];

    /// <summary>What has left a node without a proof, and may run there still (rule S11).</summary>
    public static IReadOnlyList<ServiceView> HeldOn(ClusterView cluster, NodeName node) =>
        [.. cluster.Services.Where(service => service.Owner is null && service.LastOwner == node && service.Flags.Contains("held"))];

    /// <summary>The guests that could not migrate off a node since <paramref name="before"/>; with null, at any time.</summary>
    public static IReadOnlyList<ServiceView> StuckOn(ClusterView cluster, NodeName node, ClusterView? before) =>
    [
        .. On(cluster, node).Where(guest => guest.State == ServiceState.Started && guest.Flags.Contains("migration-failed")
            && before?.Services.Any(earlier => earlier.Name == guest.Name && earlier.Epoch == guest.Epoch) != true),
    ];

    private static Command Create(string word, bool isOn, string description)
    {
        Argument<string> node = new("NODE") { Description = "The node." };
        WaitOptions waiting = new(isOn ? $"{WaitOptions.ChecksSecondsDefault}" : null);
        Command command = new(word, description) { node };
        Option<bool> restart = new("--allow-restart")
        {
            Description = "Restart a guest on another node if its migration fails, and stop a primary that has no successor. "
                + "By default they keep running, and the command fails.",
        };
        Option<bool> force = new("--force") { Description = "Drain even if a service would stop, or the cluster needs the machine now." };
        Option<bool> returns = new("--return") { Description = "Also bring back the services that the drain has moved." };
        foreach (Option option in isOn ? [restart, force] : new[] { returns })
        {
            command.Add(option);
        }

        waiting.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            NodeName name = new(parsed.GetRequiredValue(node));
            TimeSpan? wait = waiting.Wait(parsed, awaitsChecks: isOn || parsed.GetValue(returns));
            if (!isOn && parsed.GetValue(returns) && wait is null)
            {
                Console.Error.WriteLine("quorate: --return moves the services itself, so it excludes --no-wait");
                return ExitCode.Usage;
            }

            long began = Stopwatch.GetTimestamp();
            CommandRequest request = new()
            {
                RequestId = waiting.RequestId(parsed),
                AllowsRestart = isOn && parsed.GetValue(restart) ? true : null,
                IsForced = isOn && parsed.GetValue(force) ? true : null,
            };
            using ClusterApi api = ClusterApi.FromEnvironment();
            // A failure from an earlier drain must not end this one before its own attempt.
            ClusterView? before = isOn && wait is not null ? await api.GetClusterAsync(cancellation) : null;
            foreach (string caution in before is null ? [] : (await api.GetReadinessAsync(name, cancellation))?.Cautions ?? [])
            {
                Console.Error.WriteLine($"warning: {caution} Before it goes down, run: quorate maintenance on");
            }

            // Otherwise the list of an earlier drain would undo the moves since then.
            bool isReturn = !isOn && parsed.GetValue(returns)
                && (await api.GetClusterAsync(cancellation)).Nodes.Any(known => known.Name == name && known.IsDrained);
            CommandReply reply = await api.SetDrainAsync(name, isOn, request, wait, cancellation);
            Outcome outcome = Outcome.Of($"{word} {name}", reply, wait);
            bool isJson = waiting.IsJson(parsed);
            if (isReturn && wait is { } returnMax && reply.Result == ResultCode.Success)
            {
                Outcome back = await new ServiceReturn(api, name).RunAsync(returnMax - Stopwatch.GetElapsedTime(began), cancellation);
                CommandReply whole = reply with { Reasons = [.. reply.Reasons ?? [], .. back.Lines] };
                return (back with { Lines = [.. outcome.Lines, .. back.Lines], Reply = whole }).Print(isJson);
            }

            if (before is null || wait is not { } waitMax || reply.Result != ResultCode.Success)
            {
                return outcome.Print(isJson);
            }

            MoveWait moves = new(api, new(before, name)) { IsStuck = view => StuckOn(view, name, before).Count > 0 };
            await moves.RunAsync(waitMax - Stopwatch.GetElapsedTime(began), cancellation);
            (int code, string text) = ResultOf(moves.Cluster, name, moves.Watch);
            if (!isJson && code == ExitCode.Done)
            {
                outcome.Print();
            }

            (code == ExitCode.Done || isJson ? Console.Out : Console.Error)
                .WriteLine(isJson ? Json(reply with { Reasons = [.. reply.Reasons ?? [], text] }, moves, name) : text);
            return code;
        });
        return command;
    }

    private static (int Code, string Text) ResultOf(ClusterView cluster, NodeName node, MoveWatch watch)
    {
        (int code, string text) = On(cluster, node).FirstOrDefault(service => service.Flags.Contains("no-successor")) is { } stuck
            ? (ExitCode.Refused, PlainText.Line($"still on {node}: {stuck.Name} ({stuck.HealthReason}). Repair the replicas, "
                + $"or stop it with: quorate drain {node} --allow-restart"))
            : ResultOf(cluster, node);
        ServiceView[] down = [.. watch.Open.Where(service => service.Owner != node).Except(HeldOn(cluster, node))];
        return down.Length == 0 ? (code, text) : (
            watch.HasFailed || code == ExitCode.Refused || down.Any(service => service.Owner is null)
                ? ExitCode.Refused : ExitCode.NoAnswer,
            $"{(code == ExitCode.Done ? "" : $"{text}\n")}not working: {MoveWatch.Describe(down)}\n"
            + $"{node} stays drained. Keep it running. To use it again, run: quorate undrain {node}");
    }

    private static (int Code, string Text) ResultOf(ClusterView cluster, NodeName node) => (On(cluster, node), HeldOn(cluster, node)) switch
    {
        ({ Count: > 0 } left, _) =>
            (StuckOn(cluster, node, before: null).Count > 0 ? ExitCode.Refused : ExitCode.NoAnswer, $"still on {node}: {Named(left)}"),
        (_, { Count: > 0 } held) => (ExitCode.Refused, $"may still run on {node}: {Named(held)}; stop it there manually, then run "
            + $"quorate disable SERVICE (or disable SERVICE --confirm-stopped {node})"),
        _ => (ExitCode.Done, $"{node} runs no services"),
    };

    /// <summary>The response, with the services that run or may still run on the node in <c>remaining</c>.</summary>
    private static string Json(CommandReply reply, MoveWait moves, NodeName node)
    {
        ClusterView cluster = moves.Cluster;
        JsonNode result = JsonSerializer.SerializeToNode(reply, ApiJson.Default.CommandReply) ?? new JsonObject();
        result["remaining"] = JsonOutput.Array(On(cluster, node).Concat(HeldOn(cluster, node)).Select(service => service.Name.Value));
        result["notWorking"] = JsonOutput.Array(moves.Watch.Open.Where(one => one.Owner != node).Select(one => one.Name.Value));
        return JsonOutput.Text(result);
    }

    private static string Named(IEnumerable<ServiceView> services) =>
        string.Join("; ", services.Select(service =>
            PlainText.Line($"{service.Name} ({service.State.ToString().ToLowerInvariant()}: {service.Reason})")));
}
