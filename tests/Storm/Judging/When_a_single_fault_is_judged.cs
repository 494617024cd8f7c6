using Quorate.Cli.Demo.Witness;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Storm.Faults;

namespace Quorate.Tests.Storm.Judging;

public sealed class When_a_single_fault_is_judged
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
    public void Stopped_and_killed_services_on_healthy_nodes_are_needless_stops() =>
        Assert.Equal(["killed on n3", "stopped on n2"], ServiceRuns.Interrupted(Lines, 10 * Second, 30 * Second, failedNode: "n1"));

    [Fact]
    public void A_takeover_ends_when_every_service_of_the_node_has_started()
    {
        Assert.Equal(TimeSpan.FromSeconds(7), ServiceRuns.Takeover(Lines, "n1", 10 * Second));
        Assert.Null(ServiceRuns.Takeover(Lines, "n3", 10 * Second));
    }

    [Theory]
    [InlineData(0, 10, 0)]
    [InlineData(0, 11, 1)]
    [InlineData(2, 0, 2)]
    public void Needless_stops_and_delays_over_ten_seconds_fail_the_storm(int stops, int delaySeconds, int violations)
    {
        Fault fault = new(TimeSpan.Zero, FaultKind.QuorumPause, "quorum1", TimeSpan.FromSeconds(30));
        TrialResult trial = new(fault, [.. Enumerable.Repeat("web on n2", stops)], TimeSpan.FromSeconds(delaySeconds));

        Assert.Equal(violations, new Verdict([], [], []) { Trials = [trial] }.Violations.Count());
    }

    private static WitnessLine Line(int second, string node, string what, string name) => new(second * Second, node, what, name);
}
