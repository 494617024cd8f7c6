using Quorate.Cli.Demo.Witness;

namespace Quorate.Tests.EndToEnd.Labs;

public sealed class When_interruptions_are_counted
{
    private const long Second = 1_000_000_000;

    private static readonly WitnessLine[] Lines =
    [
        Line(1, "n1", "start", "moved"), Line(17, "n2", "start", "moved"), Line(30, "n2", "alive", "moved"),
        Line(1, "n2", "start", "healthy"), Line(30, "n2", "alive", "healthy"),
        Line(1, "n2", "start", "stopped"), Line(29, "n2", "stop", "stopped"),
        Line(1, "n3", "start", "killed"), Line(12, "n3", "alive", "killed"),
        Line(1, "n3", "start", "disabled"), Line(2, "n3", "stop", "disabled"),
    ];

    [Fact]
    public void Moved_stopped_and_killed_services_are_interrupted() =>
        Assert.Equal(["killed on n3", "moved on n1", "stopped on n2"], ServiceRuns.Interrupted(Lines, 10 * Second, 30 * Second));

    private static WitnessLine Line(int second, string node, string what, string name) => new(second * Second, node, what, name);
}
