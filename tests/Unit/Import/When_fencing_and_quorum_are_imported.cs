using Quorate.Cli.Import;
using Quorate.Cli.Import.Cib;
using static Quorate.Tests.Unit.Import.ImportedCib;

namespace Quorate.Tests.Unit.Import;

public sealed class When_fencing_and_quorum_are_imported
{
    [Fact]
    public void A_host_map_gives_each_node_its_ports_and_its_delay()
    {
        ImportedCib cib = Of(Primitive("pdu", "stonith:fence_apc", "ip=x pcmk_host_map=a:1,2;b=3 pcmk_host_list=c pcmk_delay_base=b:1min"));

        Assert.Equal(["a: pdu port=1, pdu port=2", "b: pdu port=3 delay=60", "c: pdu port=c"], Methods(cib));
        Assert.Equal("agent=fence_apc ip=x", Describe(cib.Find("fencedevice", "pdu")));
        Assert.Equal(0, cib.ExitCode);
    }

    [Fact]
    public void Levels_become_methods_and_one_with_an_unusable_device_is_left_out_whole()
    {
        ImportedCib cib = Of(
            Primitive("bmc", "stonith:external/ipmi", "hostname=a ipaddr=x interface=lanplus")
            + Primitive("left", "stonith:fence_apc", "pcmk_host_map=a:1;b:2;c:3")
            + Primitive("right", "stonith:fence_apc", "pcmk_host_map=a:4;b:5"),
            more: """
            <fencing-topology>
              <fencing-level index='2' target='a' devices='left,right'/><fencing-level index='1' target='a' devices='bmc'/>
              <fencing-level id='both' index='1' target-pattern='.' devices='left,right'/>
            </fencing-topology>
            """);

        Assert.Equal(["a: bmc | left port=1, right port=4", "b: left port=2, right port=5", "c: "], Methods(cib));
        Assert.Equal("agent=fence_ipmilan ip=x lanplus=1", Describe(cib.Find("fencedevice", "bmc")));
        Assert.Equal(["bmc", "both", "c"], cib.Ids(FindingKind.Difference));
    }

    [Theory]
    [InlineData("fence_ipmilan", "ip=x password=hunter2", "")]
    [InlineData("fence_apc", "port=7 password=hunter2", "")]
    [InlineData("fence_ipmilan", "ip=x pcmk_host_list=a,b", "")]
    [InlineData("fence_apc", "port=1 pcmk_host_map=a:1;b:2", "")]
    [InlineData("fence_apc", "pcmk_host_list=a,b,c", "symmetric-cluster=false")]
    [InlineData("fence_sbd", "devices=/dev/a", "")]
    [InlineData("external/ssh", "hostlist=a", "")]
    [InlineData("fence_apc", "pcmk_host_list=a,b,c", "stonith-enabled=false")]
    public void A_device_that_could_switch_the_wrong_machine_or_none_is_not_used(string agent, string parameters, string options)
    {
        ImportedCib cib = Of(Primitive("it", $"stonith:{agent}", parameters), options: options);

        Assert.Empty(cib.All("device"));
        Assert.Equal(1, cib.ExitCode);
        Assert.Contains(cib.Import.Report.Findings, finding => finding.Id == "it");
        Assert.DoesNotContain("hunter2", string.Concat(cib.Import.Report.Findings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_reservation_device_is_also_used_for_unfencing()
    {
        ImportedCib cib = Of(Primitive("disk", "stonith:fence_mpath", "devices=/dev/a pcmk_host_map=a:1;b:2;c:3 pcmk_host_argument=key"));

        Assert.Equal(
            ["key=1 action=on", "key=2 action=on", "key=3 action=on"], cib.All("unfence").Select(all => Describe(all.Elements().Single())));
    }

    [Fact]
    public void Two_nodes_without_a_power_device_are_told_to_add_a_witness()
    {
        ImportedCib cib = new($"""
            <configuration><nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>
            <resources>{Primitive("san", "stonith:fence_brocade", "pcmk_host_map=a:1;b:2")}</resources></configuration>
            """);

        Assert.Contains("witness", cib.Import.Report.Findings.Single(finding => finding.Id == "san").Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Corosync_gives_the_token_the_votes_and_the_tie_breaker()
    {
        ImportedCib cib = Of("", corosync: """
            totem {
              # a comment
              cluster_name: shop
              token: 5000
            }
            quorum {
              device {
                net {
                  algorithm: lms
                }
              }
            }
            nodelist {
              node {
                name: b
                nodeid: 1
                quorum_votes: 2
              }
            }
            """);

        Assert.Null(cib.Find("clusternode", "a").Attribute("votes"));
        Assert.Equal("shop", cib.Import.Configuration!.ClusterName);
        Assert.Equal(
            ["token=5000", "votes=2", "nodeid=2 votes=2"],
            [Describe(cib.All("totem")[0]), Describe(cib.All("quorumd")[0]), Describe(cib.Find("clusternode", "b"))]);
    }

    [Theory]
    [InlineData("totem {\n")]
    [InlineData("}")]
    [InlineData("<cib/>")]
    [InlineData("")]
    [InlineData("totem {\ncluster_name: a\u0001\n}")]
    public void Other_text_is_no_corosync_file(string text) => Assert.Throws<FormatException>(() => CorosyncFile.Parse(text));

    private static IEnumerable<string> Methods(ImportedCib cib) =>
        from node in cib.All("clusternode")
        let methods = node.Descendants("method").Select(method =>
            string.Join(", ", method.Elements().Select(device => $"{device.Attribute("name")!.Value} {Describe(device)}".TrimEnd())))
        select $"{node.Attribute("name")!.Value}: {string.Join(" | ", methods)}";
}
