using System.CommandLine;
using System.Diagnostics;

using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Restraints;

/// <summary><c>quorate drain NODE</c> and <c>quorate undrain NODE</c>.</summary>
internal static class DrainCommands
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(1);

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

    private static Command Create(string word, bool isOn, string description)
    {
        Argument<string> node = new("NODE") { Description = "The node." };
        WaitOptions waiting = new();
        Command command = new(word, description) { node };
        Option<bool> restart = new("--allow-restart")
        {
            Description = "Restart a guest on another node if its migration fails. By default it keeps running, and the command fails.",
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
            return isOn && wait is { } patience && reply.Result == ResultCode.Success
                ? await UntilEmptyAsync(api, name, before, outcome, began, patience, cancellation)
                : outcome.Print();
        });
        return command;
    }

    private static async Task<int> UntilEmptyAsync(
        ClusterApi api, NodeName node, ClusterView? before, Outcome accepted, long began, TimeSpan patience, CancellationToken cancellation)
    {
        accepted.Print();
        IReadOnlyList<ServiceView> left = [];
        ClusterView cluster = await ProgressLine.WhileAsync(PollAsync(), _ => Task.FromResult($"{left.Count} left: {Named(left)}"));
        if (left.Count > 0)
        {
            await Console.Error.WriteLineAsync($"still on {node}: {Named(left)}");
            return StuckOn(cluster, node, before: null).Count > 0 ? ExitCode.Refused : ExitCode.NoAnswer;
        }

        if (HeldOn(cluster, node) is { Count: > 0 } held)
        {
            await Console.Error.WriteLineAsync(
                $"may still run on {node}: {Named(held)}; stop it there manually, then run quorate disable "
                + $"SERVICE (or disable SERVICE --confirm-stopped {node})");
            return ExitCode.Refused;
        }

        await Console.Out.WriteLineAsync($"{node} runs no services");
        return ExitCode.Done;

        async Task<ClusterView> PollAsync()
        {
            ClusterView view;
            while ((left = On(view = await api.GetClusterAsync(cancellation), node)).Count > 0
                && StuckOn(view, node, before).Count == 0 && Stopwatch.GetElapsedTime(began) <= patience)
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
