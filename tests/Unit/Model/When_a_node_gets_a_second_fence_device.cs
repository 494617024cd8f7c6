using System.Xml.Linq;
using Quorate.Model.Editing;

namespace Quorate.Tests.Unit.Model;

[Trait("Rule", "S6")]
public sealed class When_a_node_gets_a_second_fence_device
{
    [Theory]
    [InlineData("fence_apc_snmp", "fence_apc_snmp", "192.0.2.2", "n1=1", null, 1)]
    [InlineData("fence_apc_snmp", "fence_wti", "192.0.2.1", "n1=2", null, 1)]
    [InlineData("fence_apc_snmp", "fence_apc", "192.0.2.1", "n1=1", null, 2)]
    [InlineData("fence_apc_snmp", "fence_apc_snmp", "192.0.2.2", "n1=1", "upstream", 2)]
    [InlineData("fence_ipmilan", "fence_apc_snmp", "192.0.2.2", "n1=1", null, 2)]
    [InlineData("fence_apc_snmp", "fence_ipmilan", "192.0.2.2", "n1", null, 2)]
    public void Only_another_outlet_joins_the_method_of_the_first(
        string first, string second, string address, string node, string? method, int methods)
    {
        string text = $"""
            <cluster name="c" config_version="1">
              <clusternodes>
                <clusternode name="n1" nodeid="1"><fence><method name="a"><device name="a" port="1"/></method></fence></clusternode>
              </clusternodes>
              <fencedevices><fencedevice name="a" agent="{first}" ipaddr="192.0.2.1"/></fencedevices>
            </cluster>
            """;

        XElement edited = XElement.Parse(FenceEdits.Add(text, "b", second, method, [node], [new("ip", address)]).Text);

        Assert.Equal((methods, 2), (edited.Descendants("method").Count(), edited.Descendants("device").Count()));
    }
}
