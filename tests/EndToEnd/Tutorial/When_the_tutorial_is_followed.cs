using System.Diagnostics;
using System.Text.RegularExpressions;
using Quorate.Tests.EndToEnd.Labs;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Tutorial;

/// <summary>Runs the commands in the console blocks of docs/tutorial.md.</summary>
/// <remarks>
/// The lines below a command must occur in its output, in order; "..." matches any text. It must exit with 0, or with 1 if it ends in
/// "# fails". Commands that only read are repeated until they match.
/// </remarks>
[Trait("Level", "2")]
public sealed partial class When_the_tutorial_is_followed(ITestOutputHelper log)
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The reader has no other cluster, and a lab with a network needs a broker of its own.</summary>
    private static readonly Dictionary<string, string?> Unset =
        new() { ["QUORATE_API"] = null, ["QUORATE_LAB_RABBITMQ"] = null, [Lab.ProgramsVariable] = Lab.Published };

    private readonly DirectoryInfo _clone = Directory.CreateTempSubdirectory("quorate-tutorial-");
    private string _sourced = "";

    [Fact]
    public async Task Every_command_prints_what_the_page_shows()
    {
        MatchCollection steps = Step().Matches(await File.ReadAllTextAsync(Path.Combine(Lab.Root, "docs", "tutorial.md")));
        Assert.Equal("./lab down", steps[^1].Groups["command"].Value);
        (await RunAsync("""chmod 755 . && mkdir .lab && ln -s "$1"/{lab,quorate,examples} .""")).MustSucceed();

        try
        {
            foreach (Match step in steps)
            {
                await FollowAsync(step.Groups["command"].Value, [.. step.Groups["line"].Captures.Select(line => line.Value)]);
            }
        }
        catch
        {
            await Lab.RunScriptAsync(CommandTimeout, "down", "--dir", Path.Combine(_clone.FullName, ".lab"));
            throw;
        }

        _clone.Delete(recursive: true);
    }

    private async Task FollowAsync(string command, string[] lines)
    {
        int code = command.EndsWith("# fails", StringComparison.Ordinal) ? 1 : 0;
        string pattern = string.Join(@"[\s\S]*", lines.Select(line => string.Join(".*", Squeeze(line).Split("...").Select(Regex.Escape))));
        Stopwatch elapsed = Stopwatch.StartNew();
        ProcessRun run = await RunAsync(command);
        while (!IsExpected() && ReadOnly().IsMatch(command) && elapsed.Elapsed < LabStory.StepTimeout)
        {
            await Task.Delay(PollInterval);
            run = await RunAsync(command);
        }

        log.WriteLine($"$ {command} ({elapsed.Elapsed.TotalSeconds:0.0} s)\n{run.Output}");
        Assert.True(IsExpected(), $"In {_clone}, `{command}` exited with {run.ExitCode}. Expected {code} and:\n{string.Join('\n', lines)}");
        _sourced += command.StartsWith(". ", StringComparison.Ordinal) ? $"{command}\n" : "";

        bool IsExpected() => run.ExitCode == code && Regex.IsMatch(Squeeze(run.Output), pattern, RegexOptions.NonBacktracking);
    }

    private Task<ProcessRun> RunAsync(string command) => ProcessRun.RunAsync(
        "/bin/bash", ["-euc", $"exec 2>&1; cd \"$0\"\n{_sourced}{command}", _clone.FullName, Lab.Root], Unset, CommandTimeout);

    private static string Squeeze(string text) => string.Join(' ', text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(@"^\$ (?<command>.+)\n(?:(?!\$ |```)(?<line>.*)\n)*", RegexOptions.Multiline)]
    private static partial Regex Step();

    [GeneratedRegex(@"^(curl|\./quorate (status|why|logs|events))\b")]
    private static partial Regex ReadOnly();
}
