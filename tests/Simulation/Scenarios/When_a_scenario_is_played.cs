namespace Quorate.Tests.Simulation.Scenarios;

/// <summary>Plays each transcript of this directory. <c>QUORATE_REWRITE=1</c> records the output again; review its diff.</summary>
public sealed class When_a_scenario_is_played
{
    public static TheoryData<string> Names => [.. Scenario.Names];

    [Theory]
    [MemberData(nameof(Names))]
    public void It_breaks_no_rule_and_has_the_recorded_transcript(string name)
    {
        Scenario played = Scenario.Play(name, Mutation.None);
        if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
        {
            File.WriteAllLines(Scenario.FileOf(name), played.Transcript);
        }

        Assert.True(played.Violations.Count == 0, string.Join('\n', played.Violations.Take(1).Concat(played.Transcript)));
        Assert.Equal(File.ReadAllLines(Scenario.FileOf(name)), played.Transcript);
    }
}
