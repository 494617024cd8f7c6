using System.CommandLine;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Queues;

/// <summary><c>quorate queues</c>, and <c>show</c>, <c>replay</c> and <c>drop</c> of what is parked.</summary>
internal static class QueuesCommand
{
    /// <summary>The subcommand with its own ones.</summary>
    public static Command Create()
    {
        Option<bool> json = Json();
        Command command = new("queues", "Show queue lengths and parked (dead-lettered) messages.") { Show(), Replay(), Drop() };
        command.Options.Add(json);
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            QueuesView view = await api.GetQueuesAsync(cancellation);
            Console.Out.WriteLines(parsed.GetValue(json)
                ? [JsonSerializer.Serialize(view, ApiJson.Default.QueuesView)] : QueuesText.Lines(view));
            return ExitCode.Done;
        });
        return command;
    }

    private static Command Show()
    {
        Argument<string> id = Id();
        Option<bool> json = Json();
        Command show = new("show", "Show one parked message with its body.") { id, json };
        show.SetAction(async (parsed, cancellation) =>
        {
            string wanted = parsed.GetRequiredValue(id);
            using ClusterApi api = ClusterApi.FromEnvironment();
            if (await api.GetParkedAsync(wanted, cancellation) is not { } message)
            {
                return Refuse(NotParked(wanted));
            }

            Console.Out.WriteLines(parsed.GetValue(json)
                ? [JsonSerializer.Serialize(message, ApiJson.Default.ParkedMessageView)] : QueuesText.Details(message));
            return ExitCode.Done;
        });
        return show;
    }

    private static Command Replay()
    {
        Argument<string?> id = new("ID") { Description = "The id that `quorate queues` shows.", Arity = ArgumentArity.ZeroOrOne };
        Option<bool> all = new("--all") { Description = "Replay all parked messages." };
        Option<string?> queue = new("--queue") { Description = "With --all: replay only this queue's messages.", HelpName = "QUEUE" };
        Option<bool> json = Json();
        Command replay = new("replay",
            "Return a parked message to its queue. It keeps its id, so completed work is not repeated.") { id, all, queue, json };
        replay.Validators.Add(typed =>
        {
            if ((typed.GetValue(id) is null) != typed.GetValue(all))
            {
                typed.AddError("queues replay takes an ID, or --all");
            }
            else if (typed.GetValue(queue) is not null && !typed.GetValue(all))
            {
                typed.AddError("--queue requires --all");
            }
        });
        replay.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            if (parsed.GetValue(id) is { } one)
            {
                return Report(await api.SettleAsync(one, isReplay: true, cancellation), NotParked(one), "put back", parsed.GetValue(json));
            }

            string? only = parsed.GetValue(queue);
            return Report(await api.ReplayAllAsync(only, cancellation), QueuesText.NoQueue(only), "put back", parsed.GetValue(json));
        });
        return replay;
    }

    private static Command Drop()
    {
        Argument<string> id = Id();
        Option<bool> yes = new("--yes") { Description = "Confirm the deletion, which cannot be undone." };
        Option<bool> json = Json();
        Command drop = new("drop", "Delete a parked message permanently.") { id, yes, json };
        drop.SetAction(async (parsed, cancellation) =>
        {
            string wanted = parsed.GetRequiredValue(id);
            using ClusterApi api = ClusterApi.FromEnvironment();
            if (parsed.GetValue(yes))
            {
                return Report(
                    await api.SettleAsync(wanted, isReplay: false, cancellation), NotParked(wanted), "dropped", parsed.GetValue(json));
            }

            return await api.GetParkedAsync(wanted, cancellation) is { } message
                ? Refuse([.. QueuesText.Details(message),
                    $"Nothing was dropped. To delete it permanently: quorate queues drop {wanted} --yes"])
                : Refuse(NotParked(wanted));
        });
        return drop;
    }

    private static Argument<string> Id() => new("ID") { Description = "The id that `quorate queues` shows." };

    private static Option<bool> Json() => new("--json") { Description = "Print JSON." };

    private static string NotParked(string id) => $"quorate: no parked message has the id '{id}'; quorate queues lists them";

    private static int Report(ParkedActionView? outcome, string absent, string what, bool asJson)
    {
        if (outcome is null)
        {
            return Refuse(absent);
        }

        Console.Out.WriteLines(asJson
            ? [JsonSerializer.Serialize(outcome, ApiJson.Default.ParkedActionView)] : QueuesText.Lines(outcome, what));
        return outcome.Problems.Count == 0 ? ExitCode.Done : asJson ? ExitCode.Refused : Refuse([.. outcome.Problems]);
    }

    private static int Refuse(params IReadOnlyList<string> lines)
    {
        Console.Error.WriteLines(lines);
        return ExitCode.Refused;
    }
}
