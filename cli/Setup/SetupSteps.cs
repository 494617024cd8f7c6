using System.CommandLine;

namespace Quorate.Cli.Setup;

/// <summary>Prints each step of a setup command and, except in a dry run, executes it.</summary>
internal sealed class SetupSteps(bool isDryRun)
{
    private bool _hasBegun;

    public bool IsDryRun => isDryRun;

    /// <summary>Gives a command its action and --dry-run. Only one such command changes a machine at a time.</summary>
    public static Command Define(Command command, Func<ParseResult, SetupSteps, CancellationToken, Task> action)
    {
        Option<bool> dryRun = new("--dry-run") { Description = "Run the checks and list the steps, but change nothing." };
        command.Options.Add(dryRun);
        command.SetAction(async (parsed, cancellation) =>
        {
            SetupSteps steps = new(parsed.GetValue(dryRun));
            int code = await ReportAsync(async () =>
            {
                await using FileStream? held = steps.IsDryRun ? null : await MachineStore.LockAsync("command", cancellation);
                await action(parsed, steps, cancellation);
            });
            if (code != ExitCode.Done && steps._hasBegun)
            {
                await Console.Error.WriteLineAsync("Run the same command again to continue.");
            }

            return code;
        });
        return command;
    }

    /// <summary>Runs an action that needs root, and turns its failure into a message and an exit status.</summary>
    public static async Task<int> ReportAsync(Func<Task> action)
    {
        try
        {
            await (Environment.IsPrivilegedProcess ? action() : throw new SetupException("this command must be run as root"));
            return ExitCode.Done;
        }
        catch (Exception failure) when (SetupException.IsExpected(failure) || failure is OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"quorate: {(SetupException.IsExpected(failure) ? failure.Message : "interrupted")}");
            return ExitCode.Refused;
        }
    }

    /// <param name="description">In the imperative, without a capital.</param>
    /// <param name="step">Must be safe to repeat.</param>
    public Task RunAsync(string description, Func<Task> step)
    {
        Console.WriteLine(isDryRun ? $"would {description}" : $"- {description}");
        _hasBegun = !isDryRun;
        return isDryRun ? Task.CompletedTask : step();
    }
}
