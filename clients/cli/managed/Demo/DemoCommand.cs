using System.CommandLine;
using System.Globalization;
using Quorate.Cli.Demo.Live;
using Quorate.Cli.Demo.Script;
using Quorate.Model.Configuration;

namespace Quorate.Cli.Demo;

/// <summary><c>quorate demo</c>: a three-node cluster in one process, to play with or to watch.</summary>
internal static class DemoCommand
{
    private const int LogLinesShown = 40;

    /// <summary>What the agents of the demo need from the machine.</summary>
    private static readonly string[] Programs = ["sh", "flock", "setsid"];

    /// <summary>The subcommand with its options.</summary>
    public static Command Create()
    {
        Option<bool> script = new("--script")
        {
            Description = "Run a fixed scenario and verify each step against the agents' records. Exits with 0 only if all steps pass.",
        };
        Option<bool> keep = new("--keep") { Description = "Keep the temporary directory with the log and the agents' files." };
        Command command = new("demo", "Run a three-node demo cluster: power off nodes, crash resources and watch the recovery.")
        {
            script, keep,
        };
        command.SetAction((parsed, cancellation) => RunAsync(parsed.GetValue(script), parsed.GetValue(keep), cancellation));
        return command;
    }

    private static async Task<int> RunAsync(bool isScript, bool keeps, CancellationToken cancellation)
    {
        if (FindObstacle(isScript) is { } obstacle)
        {
            Console.Error.WriteLine($"quorate: {obstacle}");
            return ExitCode.Refused;
        }

        DemoDirectory directory = DemoDirectory.Create();
        using DemoLog log = new(directory.LogFile);
        int code = ExitCode.Refused;
        try
        {
            code = isScript ? await PlayAsync(directory, log, cancellation) : await LiveDemo.RunAsync(directory, log, cancellation);
            return code;
        }
        catch (Exception failure) when (failure is InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"quorate: the demo failed: {failure.Message} (log: {directory.LogFile})");
            return code;
        }
        finally
        {
            Leave(directory, keeps || code != ExitCode.Done);
        }
    }

    private static string? FindObstacle(bool isScript)
    {
        if (!OperatingSystem.IsLinux())
        {
            return "the demo runs resource agents, which are Linux programs: run it on Linux";
        }

        if (!isScript && (Console.IsOutputRedirected || Console.IsInputRedirected))
        {
            return "the demo needs a terminal; use 'quorate demo --script' to run it non-interactively";
        }

        string[] folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        string[] missing = [.. Programs.Where(program => !folders.Any(folder => File.Exists(Path.Combine(folder, program))))];
        return missing.Length > 0 ? $"not installed: {string.Join(", ", missing)} (Debian: apt-get install util-linux); the demo's agents need them" : null;
    }

    private static async Task<int> PlayAsync(DemoDirectory directory, DemoLog log, CancellationToken cancellation)
    {
        ClusterConfiguration configuration = directory.ReadConfiguration();
        ScriptReport report = new(Console.Out);
        report.Write(
            $"Quorate demo: a cluster of {configuration.Nodes.Length} nodes in this process; guards and agents run as separate processes.");
        report.Write($"Each step is verified against the agents' records ({directory.Witness}). Log: {directory.LogFile}");
        DemoScript script = new(directory, configuration, report);
        try
        {
            await using (DemoCluster cluster = await script.StartAsync(log, cancellation))
            {
                report.Happened(Containing(cluster));
                report.Happened($"Dashboard: {cluster.Address}/");
                await script.PlayAsync(cluster, cancellation);
            }

            script.Judge();
            report.Write("");
            report.Write(string.Create(CultureInfo.InvariantCulture, $"OK: every step was observed, in {report.Elapsed.TotalSeconds:0.0} s."));
            return ExitCode.Done;
        }
        catch (StepNotObservedException missing)
        {
            report.Write("");
            report.Write($"The end of the log, {directory.LogFile}:");
            foreach (string line in log.Tail(LogLinesShown))
            {
                report.Write($"  {line}");
            }

            report.Write("");
            foreach (string violation in script.Violations())
            {
                report.Write($"TWO OWNERS: {violation}");
            }

            report.Write($"FAILED, {missing.Message}");
            return ExitCode.Refused;
        }
    }

    /// <summary>How firmly the guards hold what they run, and why.</summary>
    public static string Containing(DemoCluster cluster) => cluster.Nodes[0].Containment switch
    {
        null => "The guards are starting",
        "cgroup" => "The guards track each service's processes in a control group",
        _ => "Control groups are unavailable (they need root): the guards track processes by an environment variable",
    };

    private static void Leave(DemoDirectory directory, bool keeps)
    {
        if (keeps)
        {
            Console.Error.WriteLine($"quorate: kept {directory.Root}");
        }
        else if (!directory.TryRemove())
        {
            Console.Error.WriteLine($"quorate: cannot remove {directory.Root}: a file system is still mounted in it");
        }
    }
}
