using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Standbys;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_the_target_of_a_move_is_verified
{
    private const string Unit = "<systemd name='u' unit='app'/>";

    private static readonly ServiceName Name = ServiceName.Parse("s");
    private static readonly NodeInspection Empty = new() { Id = "", Verifications = [] };
    private static readonly NodeInspection Failure =
        Empty with { Verifications = [new() { Service = Name, Resource = "systemd:u", HasPassed = false, Reason = "broken" }] };

    private readonly Cluster _cluster = new("a", "b", "c");

    [Theory]
    [InlineData("<script name='x' file='/x' verify='true'/>", "b c")]
    [InlineData(Unit, "b c")]
    [InlineData("<systemd name='u' unit='app' verify='none'/>", "")]
    [InlineData("<script name='x' file='/x'/><ip address='192.0.2.1'/>", "")]
    public void Only_a_service_that_may_have_a_command_waits(string resources, string nodes)
    {
        Run(resources);

        Assert.Equal(nodes, Asked());
    }

    [Theory]
    [InlineData(CommandKind.Relocate, "b", null, "b")]
    [InlineData(CommandKind.Relocate, "b", FailedVerifications.Force, "")]
    [InlineData(CommandKind.Relocate, "a", null, "")]
    [InlineData(CommandKind.Ban, "a", null, "b c")]
    [InlineData(CommandKind.Ban, "b", null, "")]
    [InlineData(CommandKind.Enable, "b", null, "")]
    public void Only_a_command_that_can_be_refused_waits(CommandKind kind, string node, string? argument, string nodes)
    {
        Run(Unit);

        Assert.Equal(nodes, Asked(kind, node, argument));
    }

    [Theory]
    [InlineData("a", "")]
    [InlineData("b", "c")]
    public void Nothing_waits_for_a_lost_node_or_delays_its_failover(string lost, string nodes)
    {
        Run(Unit).Node(lost, NodeState.Lost);

        Assert.Equal(nodes, Asked());
    }

    [Fact]
    public void A_plain_unit_waits_only_until_a_node_has_reported_it()
    {
        Run(Unit);
        NodeInspection plain = Empty with { PlainUnits = [new() { Service = Name, Unit = "app" }] };

        int[] events = [Report("a", plain), Report("b", plain), Report("c", Empty)];
        string known = Asked();
        _cluster.InForce(2, "<service name='s'><systemd name='u' unit='nginx'/></service>");

        Assert.Equal([1, 0, 0], events);
        Assert.Equal(("", "b c"), (known, Asked()));
    }

    [Fact]
    public void A_stored_failure_is_verified_again_although_the_command_is_gone()
    {
        Run("<systemd name='u' unit='app' verify='none'/>");
        Report("b", Failure);

        string before = Asked(node: "b");
        int ofAnotherService = Report("b", Empty with { VerifiedServices = [ServiceName.Parse("other")] });
        Report("b", Empty with { VerifiedServices = [Name] });

        Assert.Equal(("b", 0, ""), (before, ofAnotherService, Asked(node: "b")));
    }

    private Cluster Run(string resources) => _cluster.InForce(1, $"<service name='s'>{resources}</service>").Running("s", "a");

    private int Report(string node, NodeInspection response)
    {
        List<(ServiceName, ServiceEvent Event)> events = [.. FailedVerifications.EventsOf(new(node), response, [_cluster["s"]])];
        events.ForEach(each => _cluster.Decide("s", each.Event));
        return events.Count;
    }

    private string Asked(CommandKind kind = CommandKind.Relocate, string? node = null, string? argument = null) => string.Join(
        ' ', MoveTargets.Of(_cluster.Situation("s"), kind, node is null ? null : Cluster.N(node), argument).Select(target => target.Node));
}
