using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Alerts;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_events_raise_alerts
{
    private static readonly AlertRules Rules = new("c", new() { Id = "1-1", At = default, Kind = "", Text = "" });

    [Theory]
    [InlineData(ServiceState.Started, ServiceState.Recoverable, "info service recovering")]
    [InlineData(ServiceState.Recoverable, ServiceState.Recovering, "")]
    [InlineData(ServiceState.Stopping, ServiceState.Failed, "info service failed")]
    [InlineData(ServiceState.Starting, ServiceState.Stopped, "info service stopped")]
    [InlineData(ServiceState.Uninitialized, ServiceState.Disabled, "")]
    [InlineData(ServiceState.Stopped, ServiceState.Starting, "")]
    public void A_service_raises_one_for_each_outcome(ServiceState from, ServiceState to, string expected) => Assert.Equal(
        expected,
        Describe(Rules.Of(new ServiceTransitioned { Service = default, From = from, To = to, Epoch = 1, Reason = "", At = default })));

    [Theory]
    [InlineData("off", "done", "info fencing off")]
    [InlineData("off", "timedOut", "info fencing failed")]
    [InlineData("status", "isOn", "info fencing failed")]
    [InlineData("status", "isOff", "")]
    [InlineData("on", "failed", "info fencing failed")]
    public void A_fence_action_raises_one_if_it_fails_or_cuts_the_power(string action, string outcome, string expected)
    {
        FenceAttempted attempt = Activator.CreateInstance<FenceAttempted>() with { Action = action, Outcome = outcome };

        Assert.Equal(expected, Describe(Rules.Of(attempt)));
    }

    [Theory]
    [InlineData(1, "info cluster message")]
    [InlineData(1130, "critical cluster message")]
    [InlineData(1230, "critical service stray")]
    [InlineData(1231, "info service stray")]
    [InlineData(1232, "info service stray-ended")]
    [InlineData(68, "")]
    [InlineData(9999, "")]
    public void Only_urgent_messages_raise_one(int number, string expected) =>
        Assert.Equal(expected, Describe(Rules.Of(new MessageRaised { Number = number, Text = "", At = default, Component = "quorum" })));

    [Fact]
    public void A_membership_raises_alerts_for_its_differences()
    {
        MemberNode node = new() { Name = new("n1"), Id = 1, State = NodeState.Online, Votes = 1, Since = default };
        MembershipChanged healthy = new() { Generation = 1, IsQuorate = true, Votes = 1, VotesNeeded = 1, Nodes = [node] };
        NodeProblem problem = Activator.CreateInstance<NodeProblem>() with { Reason = "disk full" };
        MembershipChanged unhealthy = healthy with { Nodes = [node with { Problems = [problem] }] };
        MembershipChanged flapping = healthy with { Nodes = [node with { IsFlapping = true }] };
        MembershipChanged lost = healthy with { IsQuorate = false, Nodes = [node with { State = NodeState.Lost }] };

        Assert.Empty(Rules.Of(unhealthy, unhealthy));
        Assert.Equal("info node unhealthy", Describe(Rules.Of(healthy, unhealthy)));
        Assert.Equal("info node healthy", Describe(Rules.Of(unhealthy, healthy)));
        Assert.Equal("info node flapping", Describe(Rules.Of(healthy, flapping)));
        Assert.Equal("info node stable", Describe(Rules.Of(flapping, healthy)));
        Assert.Equal("info node lost, info cluster inquorate", Describe(Rules.Of(unhealthy, lost)));
    }

    private static string Describe(IEnumerable<AlertView> alerts) =>
        string.Join(", ", alerts.Select(alert => $"{alert.Severity} {alert.Kind} {alert.Event}"));
}
