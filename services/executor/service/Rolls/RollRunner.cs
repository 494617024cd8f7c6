using System.Text;
using Quorate.Contracts.V1;
using Quorate.Hosting.Fencing;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Service.Rolls;

/// <summary>Runs the command of a roll in a transient unit, at most once, and reboots the machine.</summary>
/// <remarks>
/// The state is in files, so that it outlasts this process, which the command may restart. The file <c>command</c> is flushed before the
/// unit starts. If it exists without a running unit or an exit status, the outcome is unknown.
/// </remarks>
/// <param name="directory">Holds a directory for each roll.</param>
/// <param name="boot">This boot of the machine.</param>
/// <param name="run">Runs a program, and returns its exit status and output. Null if systemd does not run this node.</param>
/// <param name="logger">Receives each act.</param>
internal sealed class RollRunner(string directory, string? boot, Func<string[], Task<FenceAgentExit>>? run, ILogger logger)
{
    private const string Unit = "quorate-roll.service";
    private const string Scheduled = "/run/systemd/shutdown/scheduled";
    private const int OutputBytesMax = 4096;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>
    /// A restart of the unit finds the directory <c>begun</c>. The command's changes are flushed before its status, also if it reboots.
    /// </summary>
    private const string Wrapper = """
        files=${0%/*}
        mkdir "$files/begun" || exit
        trap : TERM
        /bin/sh "$files/command" >"$files/output" 2>&1
        echo $? >"$files/status.new"
        sync
        mv "$files/status.new" "$files/status"
        sync "$files"
        """;

    private static readonly TimeSpan ProgramTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>Only one act runs at a time. An order that arrives meanwhile is dropped, and the scheduler repeats it.</summary>
    private int _isActing;

    /// <summary>A lab's node must not reboot the machine that it runs on, so the unit of the node is required.</summary>
    public static RollRunner Create(string stateDirectory, string? boot, ILogger logger) => new(
        Path.Combine(stateDirectory, "roll"), boot,
        Directory.Exists("/run/systemd/system")
        && File.ReadAllText("/proc/self/cgroup").Contains("/quorate-node.service", StringComparison.Ordinal)
            ? words => FenceAgentRunner.TryRunAsync(new(words[0], words[1..]), "", static text => text, ProgramTimeMax, default)
            : null,
        logger);

    public async Task<RollCommandStatus> ReadAsync(string roll)
    {
        if (run is null || !IsName(roll))
        {
            return new() { State = "unsupported" };
        }

        // In this order, a command that starts or ends meanwhile never looks lost.
        bool hasBegun = File.Exists(PathOf(roll, "command"));
        bool isRunning = Volatile.Read(ref _isActing) != 0 || await IsActiveAsync(run);
        bool? isScheduled = File.Exists(Scheduled) ? true : null;
        return File.Exists(PathOf(roll, "status")) && int.TryParse(File.ReadAllText(PathOf(roll, "status")), out int code)
            ? new() { State = "exited", ExitCode = code, Output = OutputOf(roll), IsShutdownScheduled = isScheduled }
            : isRunning ? new() { State = "running" }
            : hasBegun ? new() { State = "unknown", Output = OutputOf(roll) }
            : new() { State = "new" };
    }

    public Task StartAsync(RunRollCommand order) => ActAsync(async run =>
    {
        if (!IsName(order.Roll) || File.Exists(PathOf(order.Roll, "command")))
        {
            return;
        }

        // The other files of earlier rolls stay, so that a late order still finds them.
        Directory.CreateDirectory(directory, Private);
        foreach (string earlier in Directory.GetFiles(directory, "output", SearchOption.AllDirectories))
        {
            File.Delete(earlier);
        }

        Directory.CreateDirectory(Path.Combine(directory, order.Roll), Private);
        DurableFile.Write(PathOf(order.Roll, "run"), Encoding.UTF8.GetBytes(Wrapper));
        DurableFile.Write(PathOf(order.Roll, "command"), Encoding.UTF8.GetBytes(order.Command));
        logger.RollCommandStarts(order.Roll);
        (int? code, string output) = await run(
        [
            "systemd-run", $"--unit={Unit}", "--description=The command of quorate roll", "--collect", "--quiet",
            "--property=KillMode=process", "--setenv=HOME=/root", "--setenv=DEBIAN_FRONTEND=noninteractive",
            "/bin/sh", PathOf(order.Roll, "run"),
        ]);
        if (code != 0)
        {
            await File.AppendAllTextAsync(PathOf(order.Roll, "output"), $"cannot start {Unit}: {output}");
        }
    });

    public Task RebootAsync(RebootMachine order) => order.Boot != boot ? Task.CompletedTask : ActAsync(async run =>
    {
        logger.RollReboots();
        if (await run(["systemctl", "reboot"]) is (not 0, var output))
        {
            logger.RollActFailed(output);
        }
    });

    private static bool IsName(string roll) => roll is { Length: > 0 and <= 64 } && roll.All(char.IsAsciiLetterOrDigit);

    /// <summary>Without a definite response, the command counts as running.</summary>
    private static async Task<bool> IsActiveAsync(Func<string[], Task<FenceAgentExit>> run) =>
        await run(["systemctl", "show", "--value", "--property=ActiveState", Unit]) is not { Code: 0, Output: var state }
        || state.Trim() is not ("inactive" or "failed");

    /// <summary>Nothing is started, and nothing reboots, while the command of any roll is running.</summary>
    private async Task ActAsync(Func<Func<string[], Task<FenceAgentExit>>, Task> act)
    {
        if (run is null || Interlocked.Exchange(ref _isActing, 1) != 0)
        {
            return;
        }

        try
        {
            await (await IsActiveAsync(run) ? Task.CompletedTask : act(run));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            logger.RollActFailed(failure.Message);
        }
        finally
        {
            Volatile.Write(ref _isActing, 0);
        }
    }

    private string PathOf(string roll, string file) => Path.Combine(directory, roll, file);

    private string OutputOf(string roll)
    {
        if (!File.Exists(PathOf(roll, "output")))
        {
            return "";
        }

        using FileStream output = new(PathOf(roll, "output"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        output.Position = Math.Max(0, output.Length - OutputBytesMax);
        byte[] end = new byte[OutputBytesMax];
        return Encoding.UTF8.GetString(end, 0, output.ReadAtLeast(end, end.Length, throwOnEndOfStream: false));
    }
}
