using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Status;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_checks_follow_the_OCF_API
{
    [Theory]
    [InlineData(AgentClass.Ocf, 190, false, ResourceRunState.Running)]
    [InlineData(AgentClass.Ocf, 191, true, ResourceRunState.Running)]
    [InlineData(AgentClass.Lsb, 190, false, ResourceRunState.Unknown)]
    [InlineData(AgentClass.Lsb, 255, true, ResourceRunState.NotRunning)]
    [InlineData(AgentClass.Lsb, 4, true, ResourceRunState.Unknown)]
    public void Exit_codes_are_read_by_class(AgentClass agentClass, int code, bool hasStopped, ResourceRunState expected) =>
        Assert.Equal(expected, AgentMeaning.Judge(agentClass, new AgentResult { End = AgentEnd.Exited, ExitCode = code }, hasStopped));

    [Theory]
    [InlineData("", "0 20000 30000")]
    [InlineData("<action name='monitor' interval='1s' timeout='77s'/>", "0 1000 77000")]
    [InlineData("<action name='monitor' interval='1' timeout='5'/><action name='status' interval='2'/>", "0 2000 5000")]
    [InlineData("<action name='monitor' depth='10' interval='60' timeout='9'/>", "0 20000 30000, 10 60000 9000")]
    [InlineData("<action name='monitor' interval='0'/>", "")]
    public void A_monitor_action_sets_depth_interval_and_timeout(string actions, string expected)
    {
        IEnumerable<string> checks = StatusPlan.Of(Resource(actions)).Select(check => check.Run.Environment)
            .Select(seen => $"{seen["OCF_CHECK_LEVEL"]} {seen["OCF_RESKEY_CRM_meta_interval"]} {seen["OCF_RESKEY_CRM_meta_timeout"]}");

        Assert.Equal(expected, string.Join(", ", checks));
    }

    [Fact]
    public void A_longer_status_timeout_also_applies_to_probes() =>
        Assert.Equal(120_000, InvocationOf.Monitor(Resource("<action name='status' timeout='120'/>"))?.TimeoutMilliseconds);

    [Fact]
    public void A_type_mapped_to_a_heartbeat_daemon_agent_is_checked_at_depth_0()
    {
        ResourceNode resource = Resource("");
        AgentBinding mapped = new() { Class = AgentClass.Ocf, Provider = "heartbeat", Type = "apache" };

        AgentInvocation? run = InvocationOf.Action(resource with { Type = resource.Type with { Agent = mapped } }, "status", depth: 10);

        Assert.Equal("0", run?.Environment["OCF_CHECK_LEVEL"]);
    }

    private static ResourceNode Resource(string actions)
    {
        string text = $"""
            <cluster name="c" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes>
            <rm><service name="web"><ocf name="a" agent="heartbeat:apache">{actions}</ocf></service></rm></cluster>
            """;
        return ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration!.Services.Single().Tree.Children[0];
    }
}
