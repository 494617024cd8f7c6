using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;

using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Clones;

namespace Quorate.Cli.Restraints;

/// <summary><c>quorate drain NODE</c> and <c>quorate undrain NODE</c>.</summary>
internal static class DrainCommands
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(1);

    /// <summary>Just after a switchover, agents need a check to give the replicas a score again.</summary>
    private static readonly TimeSpan SuccessorWait = TimeSpan.FromSeconds(8);

    public static Command Drain() => Create("drain", isOn: true,
        "Move all services off a node and start none there until it is undrained. Waits until the node is empty.");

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

    /// <summary>The services that now run nowhere. One on another node can have lost its dependency or its room.</summary>
    public static IReadOnlyList<ServiceView> Stranded(ClusterView cluster, NodeName node, ClusterView? before) =>
    [
        .. cluster.Services.Where(service => service is { State: ServiceState.Stopped, Name.Type: not CloneMember.CloneType })
            .IntersectBy(
                On(before ?? cluster, node).Concat(before?.Services.Where(old => old.State == ServiceState.Started) ?? [])
                    .Select(old => old.Name),
                service => service.Name),
    ];

    private static Command Create(string word, bool isOn, string description)
    {
        Argument<string> node = new("NODE") { Description = "The node." };
        WaitOptions waiting = new();
        Command command = new(word, description) { node };
        Option<bool> restart = new("--allow-restart")
        {
            Description = "Restart a guest on another node if its migration fails, and stop a primary that has no successor. "
                + "By default they keep running, and the command fails.",
        };
        if (isOn)
        {
            command.Add(restart);
        }

        waiting.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            NodeName name = new(parsed.GetRequiredValue(node));
            TimeSpan? wait = waiting.Wait(parsed);
            long began = Stopwatch.GetTimestamp();
            CommandRequest request =
                new() { RequestId = waiting.RequestId(parsed), AllowsRestart = isOn && parsed.GetValue(restart) ? true : null };
            using ClusterApi api = ClusterApi.FromEnvironment();
            // A failure from an earlier drain must not end this one before its own attempt.
            ClusterView? before = isOn && wait is not null ? await api.GetClusterAsync(cancellation) : null;
            CommandReply reply = await api.SetDrainAsync(name, isOn, request, wait, cancellation);
            Outcome outcome = Outcome.Of($"{word} {name}", reply, wait);
            bool isJson = waiting.IsJson(parsed);
            if (!isOn || wait is not { } waitMax || reply.Result != ResultCode.Success)
            {
                return outcome.Print(isJson);
            }

            if (!isJson)
            {
                outcome.Print();
            }

            ClusterView cluster = await UntilEmptyAsync(api, name, before, began, waitMax, cancellation);
            (int code, string text) = ResultOfPrimaries(cluster, name, before) ?? ResultOf(cluster, name);
            text += code == ExitCode.Done && Stranded(cluster, name, before) is [_, ..] down ? $"; running nowhere: {Named(down)}" : "";
            await (code == ExitCode.Done || isJson ? Console.Out : Console.Error)
                .WriteLineAsync(isJson ? Json(reply with { Reasons = [.. reply.Reasons ?? [], text] }, cluster, name) : text);
            return code;
        });
        return command;
    }

    private static IEnumerable<ServiceView> WithoutSuccessor(ClusterView cluster, NodeName node) =>
        On(cluster, node).Where(service => service.Flags.Contains("no-successor"));

    /// <summary>The roles that have left a node since <paramref name="before"/>, and should run but do not.</summary>
    private static IEnumerable<ServiceView> VacantRoles(ClusterView cluster, NodeName node, ClusterView? before) =>
        cluster.Services.Where(
            role => role is { Name.Type: CloneMember.RoleType, State: not ServiceState.Started, Health: not ServiceHealth.Off }
            && role.Owner != node && !role.Flags.Contains("held") && before is not null
            && On(before, node).Any(old => old.Name == role.Name));

    /// <summary>Null unless a primary stays, or no other has taken its place.</summary>
    private static (int Code, string Text)? ResultOfPrimaries(ClusterView cluster, NodeName node, ClusterView? before) =>
        WithoutSuccessor(cluster, node).FirstOrDefault() is { } stuck
            ? (ExitCode.Refused, PlainText.Line($"still on {node}: {stuck.Name} ({stuck.HealthReason}). Repair the replicas, "
                + $"or stop it with: quorate drain {node} --allow-restart"))
            : VacantRoles(cluster, node, before).ToList() is [_, ..] vacant ? (ExitCode.Refused, $"no primary: {Named(vacant)}") : null;

    private static (int Code, string Text) ResultOf(ClusterView cluster, NodeName node) => (On(cluster, node), HeldOn(cluster, node)) switch
    {
        ({ Count: > 0 } left, _) =>
            (StuckOn(cluster, node, before: null).Count > 0 ? ExitCode.Refused : ExitCode.NoAnswer, $"still on {node}: {Named(left)}"),
        (_, { Count: > 0 } held) => (ExitCode.Refused, $"may still run on {node}: {Named(held)}; stop it there manually, then run "
            + $"quorate disable SERVICE (or disable SERVICE --confirm-stopped {node})"),
        _ => (ExitCode.Done, $"{node} runs no services"),
    };

    /// <summary>The response, with the services that run or may still run on the node in <c>remaining</c>.</summary>
    private static string Json(CommandReply reply, ClusterView cluster, NodeName node)
    {
        JsonNode result = JsonSerializer.SerializeToNode(reply, ApiJson.Default.CommandReply) ?? new JsonObject();
        result["remaining"] = JsonOutput.Array(On(cluster, node).Concat(HeldOn(cluster, node)).Select(service => service.Name.Value));
        return JsonOutput.Text(result);
    }

    private static async Task<ClusterView> UntilEmptyAsync(
        ClusterApi api, NodeName node, ClusterView? before, long began, TimeSpan waitMax, CancellationToken cancellation)
    {
        IReadOnlyList<ServiceView> left = [];
        int patience = 2;
        return await ProgressLine.WhileAsync(PollAsync(), _ => Task.FromResult($"{left.Count} left: {Named(left)}"));

        bool IsInProgress(ClusterView view)
        {
            bool isEarly = Stopwatch.GetElapsedTime(began) < SuccessorWait;
            left = [.. On(view, node), .. VacantRoles(view, node, before).Where(role => isEarly || role.State != ServiceState.Stopped)];
            // A service that moves can be stopped for a moment between two nodes.
            return (left.Count > 0 || (Stranded(view, node, before).Count > 0 && patience-- > 0))
                && (isEarly || !WithoutSuccessor(view, node).Any());
        }

        async Task<ClusterView> PollAsync()
        {
            ClusterView view;
            while (IsInProgress(view = await api.GetClusterAsync(waitMax - Stopwatch.GetElapsedTime(began), cancellation))
                && StuckOn(view, node, before).Count == 0 && Stopwatch.GetElapsedTime(began) <= waitMax)
            {
                await Task.Delay(LookAgainAfter, cancellation);
            }

            return view;
        }
    }

    private static string Named(IEnumerable<ServiceView> services) =>
        string.Join("; ", services.Select(service =>
            PlainText.Line($"{service.Name} ({service.State.ToString().ToLowerInvariant()}: {service.Reason})")));
}
