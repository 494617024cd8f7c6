using System.Collections.Immutable;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S6")]
public sealed class When_two_nodes_name_one_outlet
{
    [Theory]
    [InlineData("fence_apc", "port='1' delay='5'", "port='1'", true)]
    [InlineData("fence_apc", "port='1'", "port='2'", false)]
    [InlineData("fence_ipmilan", "ip='192.0.2.1'", "ip='192.0.2.1'", true)]
    [InlineData("fence_ipmilan", "ip='192.0.2.1'", "ip='192.0.2.2'", false)]
    [InlineData("fence_ipmilan", "ip='192.0.2.1' username='a'", "ipaddr='192.0.2.1' login='b' ipport='623'", true)]
    [InlineData("fence_ipmilan", "ip='192.0.2.1' plug='1'", "ip='192.0.2.1' plug='2'", true)]
    [InlineData("fence_ipmilan", "ip='192.0.2.1' ipport='6230'", "ip='192.0.2.1' ipport='6231'", false)]
    [InlineData("fence_ipmilan", "ip='192.0.2.1' target='0x82'", "ip='192.0.2.1' target='0x84'", false)]
    [InlineData("fence_redfish", "ip='192.0.2.1' systems_uri='/1'", "ip='192.0.2.1' systems_uri='/2'", false)]
    [InlineData("fence_apc", "port='1' login_timeout='9'", "port='1'", true)]
    [InlineData("fence_by_name", "ip='192.0.2.1'", "ip='192.0.2.1'", false)]
    public void The_file_gets_a_warning_and_no_fence_uses_it(string agent, string first, string second, bool isShared)
    {
        ConfigurationResult result = ClusterConfigurationReader.Read(
            $"""
            <cluster name="c" config_version="1">
              <clusternodes>
                <clusternode name="a" nodeid="1"><fence><method name="1"><device name="d" {first}/></method></fence></clusternode>
                <clusternode name="b" nodeid="2"><fence><method name="1"><device name="d" {second}/></method></fence></clusternode>
              </clusternodes>
              <fencedevices><fencedevice name="d" agent="{agent}"/></fencedevices>
            </cluster>
            """,
            ResourceTypeCatalog.BuiltIn);
        ImmutableArray<FenceMethod> PowerOf(int node) =>
            [new("1", [result.Configuration!.Nodes[node].FenceMethods[0].Devices[0] with { CutsPower = true }])];

        Assert.Equal(isShared, result.Problems.Any(problem => problem.Code == ProblemCode.FencingIncomplete));
        Assert.Equal(isShared, PeerFencing.Of(PowerOf(1), PowerOf(0), isPeerFirst: false, TimeSpan.Zero).Delay is null);
        Assert.All([0, 1], node => Assert.Equal(isShared, FenceProcedure.Next(PowerOf(node), [], [], false) is FenceStep.GiveUp));
    }
}
