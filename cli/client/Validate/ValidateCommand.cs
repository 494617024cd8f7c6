using System.CommandLine;
using Quorate.Cli.Files;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Cli.Validate;

/// <summary><c>quorate validate FILE</c>: every finding of a configuration with its line, number and what to do.</summary>
internal static class ValidateCommand
{
    private const int Clean = 0;
    private const int HasWarnings = 1;
    private const int HasErrors = 2;
    private const int Unreadable = 3;

    /// <summary>Makes the command for the command line.</summary>
    public static Command Create()
    {
        Argument<string> file = new("FILE") { Description = "The cluster.conf to check." };
        Command command = new("validate", "Check a cluster.conf. Exit: 0 clean, 1 warnings, 2 errors, 3 unreadable.") { file };
        command.SetAction((result, cancellation) => RunAsync(result.GetRequiredValue(file), cancellation));
        return command;
    }

    /// <summary>Checks one file without running any agent, and prints the findings.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string file, TextWriter output, TextWriter error) =>
        ConfigurationFile.TryRead(file, ResourceTypeCatalog.BuiltIn, error, out ConfigurationResult? result)
            ? Print(file, result.Diagnostics, output)
            : Unreadable;

    private static async Task<int> RunAsync(string file, CancellationToken cancellation)
    {
        if (!ConfigurationFile.TryRead(file, ResourceTypeCatalog.BuiltIn, Console.Error, out ConfigurationResult? result))
        {
            return Unreadable;
        }

        await using StreamWriter output = new(Console.OpenStandardOutput());
        return Print(file, [.. result.Diagnostics, .. await new InstalledAgents().CheckAsync(result, cancellation)], output);
    }

    private static int Print(string file, IReadOnlyList<ConfigProblem> problems, TextWriter output)
    {
        foreach (ConfigProblem problem in problems.OrderBy(problem => problem.Line))
        {
            output.WriteLine(ConfigurationFile.Format(file, problem));
        }

        return problems.Count == 0 ? Clean : problems.Any(problem => problem.Severity == ConfigSeverity.Error) ? HasErrors : HasWarnings;
    }
}
