using System.Collections.Immutable;
using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
using Quorate.Cli.Files;
using Quorate.Machine.Core.Layout;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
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
        Option<bool> json = JsonOutput.Option();
        Command command = new("timing", "Show the cluster's timeouts and worst-case failover times.")
        {
            file, ttl, stopDeadline, watchdog, json,
        };
        FenceTimingOptions fencing = new(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            ClusterConfiguration? configuration =
                ConfigurationFile.ReadUsable(parsed.GetRequiredValue(file), ResourceTypeCatalog.BuiltIn, Console.Error);
            TextWriter output = parsed.GetValue(json) ? TextWriter.Null : Console.Out;
            if (configuration is null || Show(configuration, parsed.GetValue(ttl), output, Console.Error,
                parsed.GetValue(stopDeadline), parsed.GetValue(watchdog)) is not { } times)
            {
                return ExitCode.Refused;
            }

            if (parsed.GetValue(json))
            {
                times["fenceDevices"] = FenceTimingTable.Json(
                    await FenceTimingTable.ReadAsync(configuration, fencing.Directories(parsed), fencing.Timeout(parsed), cancellation));
                Console.Out.WriteLine(JsonOutput.Text(times));
            }
            else
            {
                await FenceTimingTable.PrintAsync(
                    configuration, fencing.Directories(parsed), fencing.Timeout(parsed), output, cancellation);
            }

            return ExitCode.Done;
        });
        return command;
    }

    /// <summary>Prints the times, or every contradiction.</summary>
    /// <returns>The exit code: refused when the times contradict each other or the file cannot be used.</returns>
    public static int Run(string file, int? ttl, TextWriter output, TextWriter error, int? stopDeadline = null, int? watchdogSeconds = null)
        => ConfigurationFile.ReadUsable(file, ResourceTypeCatalog.BuiltIn, error) is { } configuration
            && Show(configuration, ttl, output, error, stopDeadline, watchdogSeconds) is not null ? ExitCode.Done : ExitCode.Refused;

    /// <summary>Prints the times and returns them; null if they contradict each other.</summary>
    private static JsonObject? Show(
        ClusterConfiguration configuration, int? ttl, TextWriter output, TextWriter error, int? stopDeadline, int? watchdogSeconds)
    {
        QuorumTiming timing = QuorumTiming.For(QuorumTiming.ChooseTtl(ttl, configuration.Quorum.Token));
        timing = timing with { StopDeadline = stopDeadline is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : QuorumTiming.GuardStopDeadline };
        TimeSpan watchdog = TimeSpan.FromSeconds(watchdogSeconds ?? 0);
        ImmutableArray<string> problems =
            [.. timing.FindProblems(), .. QuorumTiming.ProblemsOfPromise((long)timing.StopDeadline.TotalMilliseconds, (long)watchdog.TotalMilliseconds)];
        foreach (string problem in problems)
        {
            error.WriteLine($"quorate: {problem}");
        }

        return problems.IsEmpty ? Print(timing, watchdog, configuration, output) : null;
    }

    private static JsonObject Print(QuorumTiming timing, TimeSpan watchdog, ClusterConfiguration configuration, TextWriter output)
    {
        double drift = timing.Margin / (timing.Ttl + timing.StopDeadline + watchdog);
        JsonObject times = new() { ["clockDriftLimit"] = drift };
        bool hasDevices = configuration.Nodes.Any(node => node.HasFenceDevice);
        output.WriteLine("Settings");
        Line("ttl", "lease (ttl)", timing.Ttl);
        Line("heartbeat", "heartbeat", timing.HeartbeatInterval);
        Line("margin", "margin", timing.Margin);
        Line("stopDeadline", "stop deadline", timing.StopDeadline);
        if (watchdog > TimeSpan.Zero)
        {
            Line("watchdog", "watchdog", watchdog);
        }

        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{drift,9:0.0 %}     limit of clock rate drift between machines"));
        Line("detectionInterval", "failure detection interval", timing.TickInterval);
        Line("busGrace", "grace period for a bus outage", timing.BusGrace);
        if (hasDevices)
        {
            Line("postFailDelay", "post_fail_delay", configuration.Fencing.PostFailDelay);
            Line("postJoinDelay", "post_join_delay", configuration.Fencing.PostJoinDelay);
        }

        PrintWorstCases(timing, watchdog, configuration, output, Line);
        string[] warnings = [.. TakeoverConditions.Of(configuration, configuration.Nodes)];
        times["warnings"] = new JsonArray([.. warnings.Select(warning => (JsonNode?)warning)]);
        Array.ForEach(warnings, warning => output.WriteLine($"warning: {warning}"));
        return times;

        void Line(string name, string what, TimeSpan time)
        {
            times[$"{name}Milliseconds"] = (long)Math.Round(time.TotalMilliseconds);
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds,9:0} ms  {what}"));
        }
    }

    /// <summary>For each node that does not keep its services without a limit.</summary>
    private static TimeSpan[] RideThroughTimes(ClusterConfiguration configuration)
    {
        int? seconds = MachineFiles.RideThroughSeconds(path => File.Exists(path) ? File.ReadAllText(path) : "");
        TimeSpan time = RideThrough.WithDefault(configuration, seconds).Fencing.RideThrough.GetValueOrDefault();
        return [.. configuration.Nodes.Where(node => !node.KeepsOnLeaseLoss).Select(node => RideThrough.Suits(node) ? time : default)];
    }

    private static void PrintWorstCases(
        QuorumTiming timing, TimeSpan watchdog, ClusterConfiguration configuration, TextWriter output,
        Action<string, string, TimeSpan> line)
    {
        WorstCase worst = WorstCase.Of(timing, configuration.Fencing, watchdog);
        bool hasDevices = configuration.Nodes.Any(node => node.HasFenceDevice);
        TimeSpan[] kept = RideThroughTimes(configuration);
        if (watchdog > TimeSpan.Zero && kept.DefaultIfEmpty().Max() is { Ticks: > 0 } longest)
        {
            worst = worst with { FencedByTime = worst.FencedByTime + longest + QuorumTiming.MarginFor(longest) };
        }

        output.WriteLine("At worst, after a node died");
        line("lost", "it is declared lost", worst.Lost);
        // Where a node can be cut off, its guard alone is not believed (rule S7).
        bool timeFences = configuration.Nodes.IsEmpty
            || configuration.Nodes.Any(node => !node.KeepsOnLeaseLoss && (watchdog > TimeSpan.Zero || !node.HasFenceDevice));
        string takeover = $"its services start elsewhere{(configuration.Nodes.Length == 2 ? " (in a pair, only with a witness)" : "")}";
        if (timeFences)
        {
            string which = hasDevices && watchdog == TimeSpan.Zero ? "without a fence device: " : "";
            line("selfFenced",
                $"{which}self-fencing by its guard {(watchdog > TimeSpan.Zero ? "or watchdog " : "")}is complete; "
                + takeover, worst.FencedByTime);
        }

        if (hasDevices)
        {
            line("fencingBegins",
                "its first fence agent runs; its services start elsewhere once fencing is confirmed", worst.FencingBegins);
            line("fencingBeginsAfterFailedCheck",
                "the same if the device has failed the last check of every replica",
                worst.FencingBegins + FenceDeferral.DelayAfterFailure(timing) + timing.TickInterval);
        }

        output.WriteLine("At worst, after a node lost its network connection");
        line("stopBegins", "it begins to stop its services", worst.StopBegins + kept.DefaultIfEmpty().Max());
        if (kept.Length > 0)
        {
            output.WriteLine("At least, if the whole network is down");
            line("outageTolerated", "all services keep running", timing.Ttl - timing.HeartbeatInterval + kept.Min());
        }

        output.WriteLine("At worst, after the database returns, for a node that failed during the outage (failsafe)");
        TimeSpan delay = WorstCase.DelayAfterOutage(timing);
        if (timeFences)
        {
            line("selfFencedAfterOutage", $"takeover by self-fencing: {takeover}", worst.FencedByTime + delay);
        }

        if (hasDevices)
        {
            // post_join_delay counts again, like every wait that an outage interrupts.
            TimeSpan begins = new[] { worst.FencingBegins, configuration.Fencing.PostJoinDelay }.Max();
            line("fencingBeginsAfterOutage", "takeover by fence device: fencing begins", begins + delay);
        }
    }
}
