using System.CommandLine;
using System.Text.Json.Nodes;
using Quorate.Cli.Display;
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
        Argument<string> file = new("FILE") { Description = "The cluster.conf to check; - reads standard input." };
        Option<bool> json = JsonOutput.Option();
        Command command = new("validate", "Check a cluster.conf. Exit: 0 clean, 1 warnings, 2 errors, 3 unreadable.") { file, json };
        command.SetAction((result, cancellation) => RunAsync(result.GetRequiredValue(file), result.GetValue(json), cancellation));
        return command;
    }

    /// <summary>Checks one file without running any agent, and prints the findings.</summary>
    /// <returns>The exit code.</returns>
    public static int Run(string file, TextWriter output, TextWriter error) =>
        ConfigurationFile.TryRead(file, ResourceTypeCatalog.BuiltIn, error, out ConfigurationResult? result)
            ? Print(file, UnusableName.RefuseNew(result, active: null).Diagnostics, output)
            : Unreadable;

    private static async Task<int> RunAsync(string file, bool asJson, CancellationToken cancellation)
    {
        if (!ConfigurationFile.TryRead(file, ResourceTypeCatalog.BuiltIn, Console.Error, out ConfigurationResult? result))
        {
            return Unreadable;
        }

        ConfigProblem[] problems =
            [.. UnusableName.RefuseNew(result, active: null).Diagnostics, .. await new InstalledAgents().CheckAsync(result, cancellation)];
        await using StreamWriter output = new(Console.OpenStandardOutput());
        return asJson ? PrintJson(problems, output) : Print(file, problems, output);
    }

    private static int Print(string file, IReadOnlyList<ConfigProblem> problems, TextWriter output)
    {
        foreach (ConfigProblem problem in problems.OrderBy(problem => problem.Line))
        {
            output.WriteLine(ConfigurationFile.Format(file, problem));
        }

        return CodeOf(problems);
    }

    private static int PrintJson(IReadOnlyList<ConfigProblem> problems, TextWriter output)
    {
        output.WriteLine(JsonOutput.Text(new JsonObject
        {
            ["isValid"] = CodeOf(problems) != HasErrors,
            ["findings"] = JsonOutput.Array(problems.OrderBy(problem => problem.Line).Select(problem => new JsonObject
            {
                ["line"] = problem.Line,
                ["severity"] = problem.Severity.ToString().ToLowerInvariant(),
                ["code"] = problem.Code,
                ["text"] = problem.Text,
            })),
        }));
        return CodeOf(problems);
    }

    private static int CodeOf(IReadOnlyList<ConfigProblem> problems) =>
        problems.Count == 0 ? Clean : problems.Any(problem => problem.Severity == ConfigSeverity.Error) ? HasErrors : HasWarnings;
}
