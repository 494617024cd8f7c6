using System.CommandLine;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;

namespace Quorate.Cli.Setup;

/// <summary>Prints each step of a setup command and, except in a dry run, executes it.</summary>
internal sealed class SetupSteps(bool isDryRun)
{
    private readonly List<string> _steps = [];

    public bool IsDryRun => isDryRun;

    /// <summary>The fields that a command adds to its <c>--json</c> output.</summary>
    public JsonObject Result { get; } = [];

    /// <summary>Gives a command its action, --dry-run and --json. Only one such command changes a machine at a time.</summary>
    public static Command Define(Command command, Func<ParseResult, SetupSteps, CancellationToken, Task> action)
    {
        Option<bool> dryRun = new("--dry-run") { Description = "Run the checks and list the steps, but change nothing." };
        Option<bool> json = new("--json") { Description = "Print the result as JSON, and the progress to standard error." };
        command.Options.Add(dryRun);
        command.Options.Add(json);
        command.SetAction(async (parsed, cancellation) =>
        {
            SetupSteps steps = new(parsed.GetValue(dryRun));
            TextWriter output = Console.Out;
            Console.SetOut(parsed.GetValue(json) ? Console.Error : output);
            int code = await ReportAsync(
                async () =>
                {
                    await using FileStream? held = steps.IsDryRun ? null : await MachineStore.LockAsync("command", cancellation);
                    await action(parsed, steps, cancellation);
                },
                error => steps.Result["error"] = error);
            if (code != ExitCode.Done && steps is { IsDryRun: false, _steps.Count: > 0 })
            {
                await Console.Error.WriteLineAsync("Run the same command again to continue.");
            }

            Console.SetOut(output);
            if (parsed.GetValue(json))
            {
                steps.Result["succeeded"] = code == ExitCode.Done;
                steps.Result["dryRun"] = steps.IsDryRun;
                steps.Result["steps"] = JsonOutput.Array(steps._steps);
                await output.WriteLineAsync(JsonOutput.Text(steps.Result));
            }

            return code;
        });
        return command;
    }

    /// <summary>Runs an action that needs root, and turns its failure into a message and an exit status.</summary>
    public static async Task<int> ReportAsync(Func<Task> action, Action<string>? onFailure = null)
    {
        try
        {
            await (Environment.IsPrivilegedProcess ? action() : throw new SetupException("this command must be run as root"));
            return ExitCode.Done;
        }
        catch (Exception failure) when (SetupException.IsExpected(failure) || failure is OperationCanceledException)
        {
            string error = SetupException.IsExpected(failure) ? failure.Message : "interrupted";
            onFailure?.Invoke(error);
            await Console.Error.WriteLineAsync($"quorate: {error}");
            return ExitCode.Refused;
        }
    }

    /// <param name="description">In the imperative, without a capital.</param>
    /// <param name="step">Must be safe to repeat.</param>
    public Task RunAsync(string description, Func<Task> step)
    {
        Console.WriteLine(isDryRun ? $"would {description}" : $"- {description}");
        _steps.Add(description);
        return isDryRun ? Task.CompletedTask : step();
    }
}
