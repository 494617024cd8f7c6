using Quorate.Cli.Restraints;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Tests.Unit.Cli;

/// <summary>Source: issue 4, deliverable 4 (drain), and rule S11: an operator pulls a node that is said to run nothing.</summary>
public sealed class When_a_node_is_waited_for
{
    [Fact]
    public void One_whose_stop_was_not_proven_there_may_run_there_still()
    {
        ClusterView cluster = Cluster(
            Service("left", null, "n2"), Service("held", null, "n2", "held"), Service("elsewhere", null, "n1", "held"), Service("runs", "n2", "n1"));

        Assert.Equal(["service:held"], DrainCommands.HeldOn(cluster, new("n2")).Select(service => service.Name.Value));
        Assert.Equal(["service:runs"], DrainCommands.On(cluster, new("n2")).Select(service => service.Name.Value));
    }

    [Fact]
    public void A_failed_migration_ends_the_wait_only_if_it_was_tried_since_the_command()
    {
        ServiceView guest = Service("vm:g", "n2", "n1", "migration-failed");

        Assert.Empty(DrainCommands.StuckOn(Cluster(guest), new("n2"), before: Cluster(guest)));
        Assert.Single(DrainCommands.StuckOn(Cluster(guest with { Epoch = 3 }), new("n2"), before: Cluster(guest)));
    }

    [Fact]
    public void A_service_that_found_no_other_node_is_named()
    {
        ServiceView[] ran = [Service("banned", "n2", "n1"), Service("needs", "n1", "n2"), Service("down", null, "n1")];
        ClusterView after = Cluster([.. ran.Select(service => service with { Owner = null, State = ServiceState.Stopped, Epoch = 2 })]);

        MoveWatch watch = new MoveWatch(Cluster(ran), new("n2")).After(after, TimeSpan.FromSeconds(1));

        Assert.Equal(["service:banned", "service:needs"], watch.Open.Select(down => down.Name.Value));
        Assert.Equal((false, true), (watch.IsDone, watch.After(after, TimeSpan.FromSeconds(10)).HasFailed));
    }

    [Theory]
    [InlineData(CheckResult.Pending, false, false)]
    [InlineData(CheckResult.Failed, true, true)]
    [InlineData(CheckResult.Passed, true, false)]
    [InlineData(null, true, false)]
    public void A_moved_service_must_pass_a_check(string? result, bool isDone, bool hasFailed)
    {
        MoveWatch watch = new MoveWatch(Cluster(Service("web", "n2", "n1")), new("n2"))
            .After(Cluster(Service("web", "n1", "n2") with { CheckResult = result }), TimeSpan.FromMinutes(1));

        Assert.Equal((isDone, hasFailed), (watch.IsDone, watch.HasFailed));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("depend='service:db' depend_mode='soft'", true)]
    public void The_crash_of_another_service_counts_only_if_it_needs_a_moved_one(string attributes, bool hasFailed)
    {
        ClusterConfiguration configuration = ClusterConfigurationReader.Read(
            $"<cluster name='c' config_version='1'><rm><service name='app' {attributes}/><service name='db'/></rm></cluster>",
            ResourceTypeCatalog.BuiltIn).Configuration!;
        ServiceView app = Service("app", "n3", "n3");

        MoveWatch watch = new MoveWatch(Cluster(app, Service("db", "n2", "n1")), new("n2")).About(configuration)
            .After(Cluster(app with { Epoch = 3, CheckResult = CheckResult.Failed }, Service("db", "n1", "n2")), default);

        Assert.Equal((true, hasFailed), (watch.IsDone, watch.HasFailed));
    }

    private static ServiceView Service(string name, string? owner, string last, params string[] flags) => new()
    {
        Name = ServiceName.Parse(name),
        State = owner is null ? ServiceState.Failed : ServiceState.Started,
        Health = owner is null ? ServiceHealth.Down : ServiceHealth.Ok,
        Owner = owner is null ? null : new(owner),
        LastOwner = new(last),
        Epoch = 1,
        Flags = flags,
        Restarts = 0,
        Since = DateTimeOffset.UnixEpoch,
        Reason = "",
    };

    private static ClusterView Cluster(params ServiceView[] services) => new()
    {
        Name = "test",
        IsQuorate = true,
        Generation = 1,
        Votes = 2,
        VotesNeeded = 2,
        ConfigurationVersion = 1,
        ConfigurationDigest = "",
        Nodes = [],
        Services = services,
    };
}
