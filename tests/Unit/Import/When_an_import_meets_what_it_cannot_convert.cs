using System.Xml.Linq;
using Quorate.Cli.Import;
using static Quorate.Tests.Unit.Import.ImportedCib;

namespace Quorate.Tests.Unit.Import;

public sealed class When_an_import_meets_what_it_cannot_convert
{
    [Theory]
    [InlineData("kvm-guests")]
    [InlineData("ping-rule")]
    public void An_unknown_attribute_or_element_is_reported_wherever_it_is(string name)
    {
        XElement cib = XElement.Parse(ReadCase(name));
        XElement[] places =
        [
            .. cib.Elements("configuration").Descendants()
                .Where(element => !element.AncestorsAndSelf().Attributes().Any(given => given.Value == "stonith" || given.Name == "node"))
                .DistinctBy(element => (element.Name, element.Parent!.Name)),
        ];
        Assert.All(places, element =>
        {
            element.SetAttributeValue("novel", 1);
            Assert.Contains("novel", Report(new(cib.ToString())));
            element.SetAttributeValue("novel", null);
            element.Add(new XElement("novel"));
            Assert.Contains("novel", Report(new(cib.ToString())));
            element.Elements("novel").Remove();
        });
    }

    [Theory]
    [InlineData("batch-limit=0", "", 0)]
    [InlineData("batch-limit=2", "", 1)]
    [InlineData("node-action-limit=1", "", 1)]
    [InlineData("load-threshold=50%", "", 1)]
    [InlineData("stonith-timeout=300s", "", 1)]
    [InlineData("stonith-max-attempts=3", "", 1)]
    [InlineData("shutdown-escalation=1h", "", 1)]
    [InlineData("", "pcmk_off_timeout=300s", 1)]
    [InlineData("", "pcmk_reboot_retries=5", 1)]
    [InlineData("", "pcmk_action_limit=1", 1)]
    public void A_limit_that_is_not_kept_is_a_difference(string option, string parameter, int exitCode) => Assert.Equal(
        exitCode, Of(Primitive("pdu", "stonith:fence_apc", $"pcmk_host_map=a:1;b:2;c:3 {parameter}"), options: option).ExitCode);

    [Fact]
    public void A_heuristic_is_converted_and_every_other_setting_of_Corosync_is_named()
    {
        ImportedCib cib = Of("", corosync: """
            totem {
              netmtu: 1400
              novel: 1
            }
            quorum {
              device {
                heuristics {
                  mode: on
                  exec_uplink: test -e "a b;c"
                }
              }
            }
            """);

        Assert.Equal("program=test -e 'a b;c' interval=30 tko=1", Describe(cib.All("heuristic").Single()));
        Assert.All(["totem.netmtu", "totem.novel is not converted", "exec_uplink"], text => Assert.Contains(text, Report(cib)));
    }

    [Fact]
    public void A_result_beyond_the_size_limit_is_an_error() => Assert.Contains(
        "4 MiB", Assert.Throws<FormatException>(() => Of(Primitive("big", parameters: $"fake={new string('x', 5_000_000)}"))).Message);

    [Fact]
    public void A_clone_keeps_its_timeout_for_notify_and_a_stop_that_cannot_be_verified_is_trusted()
    {
        ImportedCib cib = Of(Clone("c", Primitive("ag", "ocf:mssql:ag", operations: "<op name='notify' timeout='600'/>"), "promotable=1"));

        Assert.Equal("timeout=600s", Describe(cib.Find("action", "notify")));
        Assert.Contains("__trust_stop=1", Describe(cib.Find("ocf", "ag")));
    }

    [Fact]
    public void SAP_central_services_start_on_the_node_of_their_lock_copy_which_then_leaves()
    {
        ImportedCib cib = OfCase("sap-ascs-ers");

        var owners = cib.Place("", [new(new("service:copy"), new("birch"))], "birch:runs_ers_QA1=1");

        Assert.Equal(("birch", "alder"), (owners[new("service:central")].Value, owners[new("service:copy")].Value));
        Assert.DoesNotContain("order-central-copy-Optional", cib.Ids(FindingKind.Difference));
    }

    [Fact]
    public void An_ISO_interval_needs_no_T() => Assert.Contains(
        "interval=\"17s\"", Of(Primitive("web", operations: "<op name='monitor' interval='P17S'/>")).Import.Text);

    [Fact]
    public void A_follower_that_waits_for_a_stopped_resource_is_reported() => Assert.Contains(
        "it does not start until disk is enabled",
        Report(Of(
            Primitive("disk", meta: "target-role=Stopped") + Primitive("db") + Primitive("web"),
            "<rsc_order id='o' first='disk' then='db'/><rsc_colocation id='c' rsc='web' with-rsc='db' score='INFINITY'/>")));

    private static string Report(ImportedCib cib) => string.Join('\n', cib.Import.Report.Findings);
}
