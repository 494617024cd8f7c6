using System.CommandLine;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Scheduler.Core.Maintenance;

namespace Quorate.Cli.Restraints;

/// <summary><c>quorate node wait NODE</c>.</summary>
internal sealed class NodeWaitCommand(ClusterApi api, NodeName node, bool needsRestart)
{
    private const int TimeoutSecondsDefault = 1_800;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private string[] _missing = [];

    public static Command Create()
    {
        Argument<string> node = new("NODE") { Description = "The node." };
        Option<uint> timeout = new("--timeout")
        {
            Description = "How long to wait.", HelpName = "SECONDS", DefaultValueFactory = _ => TimeoutSecondsDefault,
        };
        Option<bool> noRestart = new("--no-restart") { Description = "Do not wait for a drained node to reboot first." };
        Option<bool> json = JsonOutput.Option();
        Command command = new("wait", "Wait until a machine is back, its engines are in sync, and the next one may go down.")
        {
            node, timeout, noRestart, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            NodeName name = new(parsed.GetRequiredValue(node));
            NodeWaitCommand wait = new(api, name, !parsed.GetValue(noRestart));
            int code = await ProgressLine.WhileAsync(
                wait.PollAsync(TimeSpan.FromSeconds(parsed.GetValue(timeout)), cancellation),
                _ => Task.FromResult(string.Join("; ", wait._missing)));
            if (parsed.GetValue(json))
            {
                Console.WriteLine(JsonOutput.Text(
                    new JsonObject { ["isReady"] = code == ExitCode.Done, ["missing"] = JsonOutput.Array(wait._missing) }));
                return code;
            }

            return new Commands.Outcome(code, code == ExitCode.Done ? [$"{name} is back, and the next machine may go down"]
                : [$"{name} is not ready:", .. wait._missing.Select(reason => $"  {PlainText.Line(reason)}")]).Print();
        });
        return command;
    }

    private async Task<int> PollAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        (long began, long? steady) = (Stopwatch.GetTimestamp(), null);
        for (; ; await Task.Delay(Interval, cancellation))
        {
            try
            {
                if (await api.GetReadinessAsync(node, cancellation) is not { } ready)
                {
                    _missing = [$"there is no node {node}; quorate node list shows them"];
                    return ExitCode.Refused;
                }

                _missing = MissingIn(ready);
            }
            catch (NoAnswerException failure) when (failure is not AccessRefusedException)
            {
                _missing = [failure.Message];
            }

            steady = _missing.Length > 0 ? null : steady ?? Stopwatch.GetTimestamp();
            if (steady is { } since ? Stopwatch.GetElapsedTime(since) >= MachineReturn.SteadyTime
                : Stopwatch.GetElapsedTime(began) >= timeout)
            {
                return steady is null ? ExitCode.NoAnswer : ExitCode.Done;
            }
        }
    }

    private string[] MissingIn(NodeReadiness ready) => ready.Missing.Count > 0 ? [.. ready.Missing]
        : needsRestart && !ready.HasRestarted ? [$"{node} has not rebooted since its drain; if it need not, add --no-restart"]
        : [.. ready.ObstaclesOfOthers];
}
