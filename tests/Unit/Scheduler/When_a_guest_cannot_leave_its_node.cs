using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;
using static Quorate.Tests.Unit.Scheduler.Guests;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Source: docs/maintenance.md, "Guests that cannot migrate".</summary>
public sealed class When_a_guest_cannot_leave_its_node
{
    private static readonly PlacementEvent Sweep = new PlacementEvent.Sweep();

    private readonly Cluster _cluster = new Cluster("a", "b", "c").Domain("d", "a b c", restricted: true)
        .Service(Vm, "d").Migratory(Vm).Running(Vm, "a");

    [Fact]
    public void A_drain_tries_each_node_and_leaves_it_running()
    {
        Playback played = Drain();

        Assert.Equal(["migrate g b", "migrate g c"], played.Steps);
        Assert.Equal((ServiceState.Started, "a", 1), (_cluster[Vm].State, _cluster[Vm].Owner?.Value, _cluster[Vm].FailedMigration?.Rounds));
        Assert.EndsWith("run: quorate drain a --allow-restart", _cluster[Vm].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void It_goes_to_the_node_that_can_take_it()
    {
        _cluster.Drained.Add("a");

        Playback played = new Playback(_cluster) { Failing = { "migrate g b" } }.Run(Cluster.Down("a"));

        Assert.Equal(["migrate g b", "migrate g c", "start g c"], played.Steps);
        Assert.Null(_cluster[Vm].FailedMigration);
    }

    [Fact]
    [Trait("Rule", "S13")]
    public void Each_round_of_attempts_waits_longer()
    {
        Playback played = Drain();
        List<int> attempts = [played.Run(Sweep).Steps.Count];

        for (int sweep = 0; sweep < 3; sweep++)
        {
            _cluster.Now += OperationTimeouts.Default.BackOff(1);
            attempts.Add(played.Run(Sweep).Steps.Count);
        }

        Assert.Equal([2, 4, 4, 6], attempts);
    }

    [Theory]
    [InlineData(false, "migrate g b, migrate g c")]
    [InlineData(true, "migrate g b, migrate g c, stop g a, start g b")]
    public void Another_drain_tries_again_at_once_and_may_allow_a_restart(bool allowsRestart, string steps)
    {
        Playback played = Drain();

        _cluster.DrainRequest = ("second", allowsRestart);

        Assert.Equal(steps, string.Join(", ", played.Run(Sweep).Steps.Skip(2)));
    }

    [Fact]
    public void A_shutdown_restarts_it_elsewhere()
    {
        Playback played = Drain();

        _cluster.HandingOver.Add("a");

        Assert.Equal(["migrate g b", "stop g a", "start g b"], played.Run(Sweep).Steps.Skip(2));
    }

    [Fact]
    public void An_undrain_ends_the_attempts()
    {
        Playback played = Drain();

        _cluster.Drained.Clear();
        played.Run(Cluster.Up("a"));

        Assert.Equal((2, null, null), (played.Steps.Count, _cluster[Vm].FailedMigration, _cluster[Vm].RetryAt));
    }

    [Fact]
    public void It_keeps_running_when_the_other_nodes_leave()
    {
        Playback played = Drain();

        _cluster.Node("b", NodeState.Left).Node("c", NodeState.Left);

        Assert.Equal(2, played.Run(Cluster.Down("c")).Steps.Count);
    }

    [Fact]
    public void A_service_that_it_needs_at_its_start_does_not_wait_for_it()
    {
        _cluster.Service("db").Running("db", "a").Ties(Vm, "db", Requirement.Start);

        Assert.Equal(["migrate g b", "migrate g c", "stop db a", "start db b"], Drain().Steps);
    }

    [Fact]
    public void It_keeps_running_outside_its_restricted_domain()
    {
        _cluster.Domain("d", "b c", restricted: true);

        Playback played = new Playback(_cluster) { Failing = { "migrate g b", "migrate g c" } }.Run(Cluster.Up("b"));

        Assert.Equal(["migrate g b", "migrate g c"], played.Steps);
        Assert.EndsWith("run: quorate relocate vm:g", _cluster[Vm].Reason, StringComparison.Ordinal);
    }

    private Playback Drain()
    {
        _cluster.Drained.Add("a");
        _cluster.DrainRequest = ("first", false);
        return new Playback(_cluster) { Failing = { "migrate g b", "migrate g c" } }.Run(Cluster.Down("a"));
    }
}
