using Xunit.Abstractions;

namespace Quorate.Tests.Simulation;

[Trait("Level", "2")]
public sealed class When_a_rule_is_broken(ITestOutputHelper output)
{
    private const int Schedules = 4_000;

    public static TheoryData<string> EveryMutation =>
        [.. Enum.GetValues<Mutation>().Where(each => each != Mutation.None && Coverage.SecondOf(each) is null).Select(each => $"{each}")];

    [Theory]
    [MemberData(nameof(EveryMutation))]
    public void The_simulation_detects_it(string mutation)
    {
        (string? detectedBy, string detail) = MutationTable.Detect(Enum.Parse<Mutation>(mutation), Schedules);
        output.WriteLine(detail);

        Assert.True(detectedBy is not null, detail);
    }
}
