using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Rolls;

/// <summary>Prints each step of a running roll. The roll continues if this process ends.</summary>
internal sealed class RollProgress(ClusterApi api, bool isJson)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The schedulers may not respond while one reboots, or while the database moves.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(10);

    private RollView? _last;

    public async Task<int> FollowAsync(CancellationToken cancellation)
    {
        try
        {
            return await PrintStepsAsync(cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The roll's own reboot of this machine also ends the command.
            await Console.Error.WriteLineAsync(
                "quorate: interrupted; the roll continues. Follow it with: quorate roll status --watch", CancellationToken.None);
            return ExitCode.NoAnswer;
        }
    }

    private async Task<int> PrintStepsAsync(CancellationToken cancellation)
    {
        if (!isJson)
        {
            Console.WriteLine("The roll runs in the cluster. If this command ends, follow it with: quorate roll status --watch");
        }

        RollView roll;
        do
        {
            string? before = StepOf(_last);
            roll = await ProgressLine.WhileAsync(AwaitChangeAsync(before, cancellation), _ => Task.FromResult(_last?.Reason ?? ""));
            if (!isJson && roll.State == "running" && StepOf(roll) is { } step)
            {
                Console.WriteLine($"{Terminal.Time(DateTimeOffset.UtcNow, "HH:mm:ss")} {step}");
            }
        }
        while (roll.State == "running");

        RollText.Print(roll, isJson, isResult: true);
        return roll.State == "completed" ? ExitCode.Done : ExitCode.Refused;
    }

    private static string? StepOf(RollView? roll) =>
        roll?.Nodes.FirstOrDefault(node => node.Step != "done") is { Step: not "waiting" } node ? $"{node.Name}: {node.Step}" : null;

    private async Task<RollView> AwaitChangeAsync(string? step, CancellationToken cancellation)
    {
        for (long heard = Stopwatch.GetTimestamp(); ; await Task.Delay(Interval, cancellation))
        {
            try
            {
                RollView roll = _last = await api.GetAsync("api/roll", ApiJson.Default.RollView, cancellation);
                heard = Stopwatch.GetTimestamp();
                if (roll.State != "running" || StepOf(roll) != step)
                {
                    return roll;
                }
            }
            catch (NoAnswerException failure) when (failure is not AccessRefusedException && Stopwatch.GetElapsedTime(heard) < SilenceMax)
            {
                // The next poll asks again.
            }
        }
    }
}
