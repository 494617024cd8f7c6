using System.Globalization;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Commands;

/// <summary>What a command's answer means to the person and to the shell.</summary>
/// <param name="ExitCode">One of <see cref="Cli.ExitCode"/>.</param>
/// <param name="Lines">What to print: the outcome first, then every reason.</param>
internal sealed record Outcome(int ExitCode, IReadOnlyList<string> Lines)
{
    /// <summary>The response that it was read from.</summary>
    public CommandReply Reply { get; init; } = new();

    /// <summary>Reads an answer.</summary>
    /// <param name="what">What was asked, such as <c>enable service:web</c>.</param>
    /// <param name="reply">What came back.</param>
    /// <param name="wait">How long the outcome was waited for; null if it was not wanted.</param>
    /// <param name="target">The node that the command named, if any.</param>
    /// <remarks>
    /// "Already running" counts as done, as clusvcadm(8) had it: what was wanted is so.
    /// </remarks>
    public static Outcome Of(string what, CommandReply reply, TimeSpan? wait, string? target = null)
    {
        Outcome outcome = (Shortfall(what, reply, target) ?? OfResult(what, reply, wait)) with { Reply = reply };
        if (outcome.ExitCode == Cli.ExitCode.Done && reply.Result is not null && EffectNotes.Of(what) is { } note)
        {
            outcome = outcome with { Lines = [.. outcome.Lines, $"  note: {note}"] };
        }

        return reply.Ignored is { Count: > 0 } ignored
            ? outcome with { Lines = [.. outcome.Lines, $"  warning: the scheduler ignored {string.Join(", ", ignored)}"] }
            : outcome;
    }

    /// <summary>Turns a successful stop into a warning if a node has reported a copy that the cluster does not control.</summary>
    public static CommandReply WithCopies(CommandReply stopped, ServiceView? service) =>
        service is { Health: ServiceHealth.Unknown, Freshness: Freshness.Fresh, HealthReason: { } reason, Owner: null }
            ? stopped with { Result = ResultCode.Warning, Code = (int)ResultCode.Warning, Reasons = [.. stopped.Reasons ?? [], reason] }
            : stopped;

    /// <summary>Prints the response as JSON, or else as <see cref="Print()"/> does, and returns the exit status.</summary>
    public int Print(bool asJson)
    {
        if (!asJson)
        {
            return Print();
        }

        Console.WriteLine(JsonSerializer.Serialize(Reply, ApiJson.Default.CommandReply));
        return ExitCode;
    }

    /// <summary>The failure of a command that rgmanager's result code calls done, although what was asked for is not so.</summary>
    private static Outcome? Shortfall(string what, CommandReply reply, string? target)
    {
        string[] words = what.Split(' ', 2);
        string? headline = (words[0], reply) switch
        {
            (_, { Result: ResultCode.Warning }) => "the service may still be running (-19)",
            ("enable" or "relocate" or "migrate", { Result: ResultCode.Success or ResultCode.AlreadyRunning, Owner: { } owner })
                when target is not null && owner.Value != target => $"it runs on {owner}, not on {target}",
            _ => null,
        };
        return headline is null ? null : new(Cli.ExitCode.Refused,
            [$"{what}: {headline}", .. (reply.Reasons ?? []).Select(reason => $"  {reason}"),
                $"  see: quorate why {ShellWord.Of(new ServiceName(words[^1]))}"]);
    }

    private static Outcome OfResult(string what, CommandReply reply, TimeSpan? wait)
    {
        if (reply.Result is not { } result)
        {
            return wait is { } waited
                ? new Outcome(Cli.ExitCode.NoAnswer, [string.Create(CultureInfo.InvariantCulture,
                    $"{what}: not finished after {waited.TotalSeconds:0} s; it continues as operation {reply.Operation ?? "unknown"}")])
                : new Outcome(Cli.ExitCode.Done, [$"{what}: accepted as operation {reply.Operation ?? "unknown"}"]);
        }

        bool isDone = result is ResultCode.Success or ResultCode.AlreadyRunning;
        string ending = isDone && reply.Owner is { } owner ? $"; runs on {owner}" : string.Empty;
        string number = result == ResultCode.Success ? string.Empty : string.Create(CultureInfo.InvariantCulture, $" ({reply.Code ?? (int)result})");
        List<string> lines = [$"{what}: {ResultHeadline.Of(result)}{number}{ending}"];
        lines.AddRange((reply.Reasons ?? []).Select(reason => $"  {reason}"));
        return new Outcome(isDone ? Cli.ExitCode.Done : Cli.ExitCode.Refused, lines);
    }

    /// <summary>Prints it, to standard error where it was not done, and returns the exit status.</summary>
    public int Print()
    {
        TextWriter writer = ExitCode == Cli.ExitCode.Done ? Console.Out : Console.Error;
        writer.WriteLines(Terminal.Fit(Lines, Terminal.Width));
        return ExitCode;
    }
}
