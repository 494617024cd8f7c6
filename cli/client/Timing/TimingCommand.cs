using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;

using Quorate.Cli.Files;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Cli.Timing;

/// <summary><c>quorate timing FILE</c>: which times a configuration leads to, and how long a takeover takes at worst.</summary>
internal static class TimingCommand
{
    /// <summary>The subcommand with its options.</summary>
    public static Command Create()
    {
        Argument<string> file = new("FILE") { Description = "The cluster.conf." };
        Option<int?> ttl = new("--ttl")
        {
            Description = "The lease in milliseconds (Quorate:TtlMilliseconds). Default: totem/@token, else 10000.",
            HelpName = "MS",
        };
        Option<int?> stopDeadline = new("--stop-deadline")
        {
            Description = "The guards' --stop-deadline, in milliseconds. Default: 5000.",
            HelpName = "MS",
        };
        Option<int?> watchdog = new("--watchdog-timeout")
        {
            Description = "The nodes' watchdog timeout, in seconds. Default: no watchdog.",
            HelpName = "S",
        };
        Command command = new("timing", "Show the cluster's timeouts and worst-case failover times.") { file, ttl, stopDeadline, watchdog };
        FenceTimingOptions fencing = new(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            ClusterConfiguration? configuration =
                ConfigurationFile.ReadUsable(parsed.GetRequiredValue(file), ResourceTypeCatalog.BuiltIn, Console.Error);
            int code = Show(
                configuration, parsed.GetValue(ttl), Console.Out, Console.Error, parsed.GetValue(stopDeadline), parsed.GetValue(watchdog));
            if (code == ExitCode.Done && configuration is not null)
            {
                await FenceTimingTable.PrintAsync(
                    configuration, fencing.Directories(parsed), fencing.Timeout(parsed), Console.Out, cancellation);
            }

            return code;
        });
        return command;
    }

    /// <summary>Prints the times, or every contradiction.</summary>
    /// <returns>The exit code: refused when the times contradict each other or the file cannot be used.</returns>
    public static int Run(string file, int? ttl, TextWriter output, TextWriter error, int? stopDeadline = null, int? watchdogSeconds = null)
        => Show(ConfigurationFile.ReadUsable(file, ResourceTypeCatalog.BuiltIn, error), ttl, output, error, stopDeadline, watchdogSeconds);

    private static int Show(
        ClusterConfiguration? configuration, int? ttl, TextWriter output, TextWriter error, int? stopDeadline, int? watchdogSeconds)
    {
        if (configuration is null)
        {
            return ExitCode.Refused;
        }

        QuorumTiming timing = QuorumTiming.For(QuorumTiming.ChooseTtl(ttl, configuration.Quorum.Token));
        timing = timing with { StopDeadline = stopDeadline is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : QuorumTiming.GuardStopDeadline };
        TimeSpan watchdog = TimeSpan.FromSeconds(watchdogSeconds ?? 0);
        ImmutableArray<string> problems =
            [.. timing.FindProblems(), .. QuorumTiming.ProblemsOfPromise((long)timing.StopDeadline.TotalMilliseconds, (long)watchdog.TotalMilliseconds)];
        foreach (string problem in problems)
        {
            error.WriteLine($"quorate: {problem}");
        }

        if (!problems.IsEmpty)
        {
            return ExitCode.Refused;
        }

        Print(timing, watchdog, configuration, output);
        return ExitCode.Done;
    }

    private static void Print(QuorumTiming timing, TimeSpan watchdog, ClusterConfiguration configuration, TextWriter output)
    {
        WorstCase worst = WorstCase.Of(timing, configuration.Fencing, watchdog);
        bool hasDevices = configuration.Nodes.Any(node => node.HasFenceDevice);
        output.WriteLine("Settings");
        Line("lease (ttl)", timing.Ttl);
        Line("heartbeat", timing.HeartbeatInterval);
        Line("margin", timing.Margin);
        Line("stop deadline", timing.StopDeadline);
        if (watchdog > TimeSpan.Zero)
        {
            Line("watchdog", watchdog);
        }

        output.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{timing.Margin / (timing.Ttl + timing.StopDeadline + watchdog),9:0.0 %}     limit of clock rate drift between machines"));
        Line("failure detection interval", timing.TickInterval);
        Line("grace period for a bus outage", timing.BusGrace);
        if (hasDevices)
        {
            Line("post_fail_delay", configuration.Fencing.PostFailDelay);
            Line("post_join_delay", configuration.Fencing.PostJoinDelay);
        }

        output.WriteLine("At worst, after a node died");
        Line("it is declared lost", worst.Lost);
        // Where a node can be cut off, its guard alone is not believed (rule S7).
        bool timeFences = watchdog > TimeSpan.Zero || !configuration.Nodes.All(node => node.HasFenceDevice) || configuration.Nodes.IsEmpty;
        if (timeFences)
        {
            string which = hasDevices && watchdog == TimeSpan.Zero ? "without a fence device: " : "";
            Line(
                $"{which}self-fencing by its guard {(watchdog > TimeSpan.Zero ? "or watchdog " : "")}is complete; "
                + $"its services start elsewhere", worst.FencedByTime);
        }

        if (hasDevices)
        {
            Line("its first fence agent runs; its services start elsewhere once fencing is confirmed", worst.FencingBegins);
            Line(
                "the same if the device has failed the last check of every replica",
                worst.FencingBegins + FenceDeferral.DelayAfterFailure(timing) + timing.TickInterval);
        }

        output.WriteLine("At worst, after a node lost its network connection");
        Line("it begins to stop its services", worst.StopBegins);
        output.WriteLine("At worst, after the database returns, for a node that failed during the outage (failsafe)");
        TimeSpan delay = WorstCase.DelayAfterOutage(timing);
        if (timeFences)
        {
            Line("takeover by self-fencing: its services start elsewhere", worst.FencedByTime + delay);
        }

        if (hasDevices)
        {
            // post_join_delay counts again, like every wait that an outage interrupts.
            TimeSpan begins = new[] { worst.FencingBegins, configuration.Fencing.PostJoinDelay }.Max();
            Line("takeover by fence device: fencing begins", begins + delay);
        }

        void Line(string what, TimeSpan time) => output.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds,9:0} ms  {what}"));
    }
}
