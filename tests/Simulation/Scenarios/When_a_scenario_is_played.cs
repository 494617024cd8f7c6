using System.Runtime.CompilerServices;

namespace Quorate.Tests.Simulation.Scenarios;

/// <summary>Plays each transcript of this directory. <c>QUORATE_REWRITE=1</c> records the output again; review its diff.</summary>
public sealed class When_a_scenario_is_played
{
    public static TheoryData<string> Names => [.. Directory.GetFiles(Here(), "*.txt").Select(file => Path.GetFileNameWithoutExtension(file))];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task It_breaks_no_rule_and_has_the_recorded_transcript(string name)
    {
        string file = Path.Combine(Here(), $"{name}.txt");
        string[] recorded = await File.ReadAllLinesAsync(file);

        var (transcript, violations) = await Task.Run(() => Scenario.Play(recorded, Mutation.None));
        if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
        {
            await File.WriteAllLinesAsync(file, recorded = [.. transcript]);
        }

        Assert.Empty(violations);
        Assert.Equal(string.Join('\n', recorded), string.Join('\n', transcript));
    }

    private static string Here([CallerFilePath] string source = "") => Path.GetDirectoryName(source)!;
}
