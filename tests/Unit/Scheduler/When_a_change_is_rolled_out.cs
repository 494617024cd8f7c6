using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;

namespace Quorate.Tests.Unit.Scheduler;

public sealed class When_a_change_is_rolled_out
{
    [Theory]
    [InlineData("running", "")]
    [InlineData("disabled", "")]
    [InlineData("stopped by an operator", "")]
    [InlineData("new", "waits")]
    [InlineData("starting", "waits")]
    [InlineData("on a lost node", "waits")]
    [InlineData("partial", "failed")]
    [InlineData("failed", "failed")]
    [InlineData("started nowhere", "failed")]
    public void An_added_service_must_run_unless_it_is_not_meant_to(string state, string expected)
    {
        Cluster cluster = new Cluster("a", "b").Service("unrelated").At("unrelated", ServiceState.Failed).Service("web");
        _ = state switch
        {
            "running" => cluster.Running("web", "a"),
            "disabled" => cluster.At("web", ServiceState.Disabled),
            "stopped by an operator" => cluster.At("web", ServiceState.Stopped).With("web", web => web with { AwaitsOperator = true }),
            "starting" => cluster.With("web", _ => cluster.Place("web").Next),
            "on a lost node" => cluster.Running("web", "a").Node("a", NodeState.Lost),
            "partial" => cluster.Running("web", "a").With("web", web => web with { IsPartial = true }),
            "failed" => cluster.At("web", ServiceState.Failed),
            "started nowhere" => cluster.At("web", ServiceState.Stopped).With("web", web => web with { StartFailures = 1 }),
            _ => cluster,
        };

        Rollout rollout = new(cluster.Placement with { Configuration = Read("<service name='web'/>") }, Read(""), Cluster.Start);
        var outstanding = rollout.Outstanding().ToList();

        Assert.All(outstanding, service => Assert.Equal("service:web", service.Name.Value));
        Assert.Equal(expected, string.Concat(outstanding.Select(service => service.HasFailed ? "failed" : "waits")));
    }

    private static ClusterConfiguration Read(string service) => ClusterConfigurationReader.Read(
        "<cluster><clusternodes><clusternode name='a'/><clusternode name='b'/></clusternodes>"
        + $"<rm><service name='unrelated'/>{service}</rm></cluster>",
        ResourceTypeCatalog.BuiltIn).Configuration!; // it is well-formed
}
