using System.CommandLine;
using System.Text.Json;

using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Cli.Display;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Arbiter;

/// <summary><c>quorate arbiter status</c> and <c>arbiter accept</c>: what to do about a database that forgot.</summary>
/// <remarks>Source: DESIGN 3, S14; message #1130.</remarks>
internal static class ArbiterCommand
{
    private const string Word = "accept";

    /// <summary>The subcommand with its own ones.</summary>
    public static Command Create() => new("arbiter",
        "Check whether the cluster database lost committed data (#1130), or accept the loss.") { Status(), Accept() };

    private static Command Status()
    {
        Option<bool> json = new("--json") { Description = "Print JSON." };
        Command status = new("status",
            "Compare the database's position with the highest position that the quorum replicas have seen.") { json };
        status.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            ArbiterView view = await api.GetArbiterAsync(cancellation);
            Console.Out.WriteLines(
                parsed.GetValue(json) ? [JsonSerializer.Serialize(view, ApiJson.Default.ArbiterView)] : ArbiterText.Lines(view));
            return view.IsTrusted switch
            {
                true => ExitCode.Done,
                false => ExitCode.Refused,
                null => ExitCode.NoAnswer,
            };
        });
        return status;
    }

    private static Command Accept()
    {
        Option<bool> yes = new("--yes") { Description = "Do not ask for confirmation. Required without a terminal." };
        WaitOptions waiting = new();
        Command accept = new("accept",
            "Resume with a database that lost committed data. The missing changes are discarded permanently.") { yes };
        waiting.AddTo(accept);
        accept.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            ArbiterView view = await api.GetArbiterAsync(cancellation);
            if (ArbiterText.EraToAccept(view) is not { } era)
            {
                Console.Error.WriteLines([.. ArbiterText.Lines(view), "There is nothing to accept."]);
                return view.IsTrusted is null ? ExitCode.NoAnswer : ExitCode.Refused;
            }

            Console.Error.WriteLines([.. ArbiterText.Lines(view), .. ArbiterText.Consequences]);
            if (!parsed.GetValue(yes) && !await IsConfirmedAsync())
            {
                Console.Error.WriteLine($"Nothing was accepted. Type {Word} when asked, or use --yes.");
                return ExitCode.Refused;
            }

            TimeSpan? wait = waiting.Wait(parsed);
            AcceptArbiter request = new() { Era = era, RequestId = waiting.RequestId(parsed) };
            CommandReply reply = await api.AcceptArbiterAsync(request, wait, cancellation);
            return Outcome.Of("arbiter accept", reply, wait).Print(waiting.IsJson(parsed));
        });
        return accept;
    }

    private static async Task<bool> IsConfirmedAsync()
    {
        if (Console.IsInputRedirected)
        {
            return false;
        }

        await Console.Error.WriteAsync($"Type {Word} to continue: ");
        return await Console.In.ReadLineAsync() is { } typed && typed.Trim() == Word;
    }
}
