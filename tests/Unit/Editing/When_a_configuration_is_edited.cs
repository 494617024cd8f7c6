using System.Xml.Linq;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Editing;

public sealed class When_a_configuration_is_edited
{
    private const string Text = """
        <?xml version='1.0'?>
        <!--> it's <cluster config_version="1"> 🙂 -->
        <cluster name='c' config_version = '7' >
            <clusternodes><clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/></clusternodes>
            <fencedevices><fencedevice name="p" agent="fence_apc" passwd='a"/>&#x26;b=c'/><![CDATA[ <x ' ]]></fencedevices>
            <rm>
                <failoverdomains>
                    <failoverdomain name="d" ordered="1">
                        <failoverdomainnode name="n1" priority="1"/> <!-- fast -->
                    </failoverdomain>
                </failoverdomains>
                <resources>
                    <script name="init" file="/init"/>
                    <nfsclient name="all" target="*"/>
                </resources>
                <service name="web"
                         domain='d'>
                    <script ref="/init"/>
                    <ip address="::1" /> <!-- public -->
                </service>
                <service name="nfs" depend="service:web">
                    <fs name="a" device="/dev/a" mountpoint="/a"><nfsexport name="a"><nfsclient ref="all"/></nfsexport></fs>
                    <nfsexport name="b"><nfsclient ref='all'/></nfsexport>
                </service>
                <vm name="guest" autostrat="0" />
                <dependencies><dependency name="vm:guest"><target name="nfs" require="start"/></dependency></dependencies>
            </rm>
        </cluster>
        """;

    private static readonly ResourceScope Shared = new(null, []);

    [Fact]
    public void Numbering_changes_only_the_version()
    {
        AssertChange(new(ConfigurationVersion.Set(Text, 8)), "'7'", "'8'");
        Assert.Equal("<cluster config_version=\"1\"/>", ConfigurationVersion.Set("<cluster/>", 1));
        Assert.Equal("<cluster", ConfigurationVersion.Set("<cluster", 1));
    }

    [Fact]
    public void Attributes_change_in_place()
    {
        AssertChange(ServiceEdits.Set(Text, new("service:web"), Values("domain=e", "priority=1")), "'d'>", "'e' priority=\"1\">");
        AssertChange(ServiceEdits.Set(Text, new("vm:guest"), Values("autostrat", "autostart=0")), "autostrat", "autostart");
    }

    [Theory]
    [InlineData("\n", "    ")]
    [InlineData("\r\n", "\t")]
    public void A_new_element_follows_the_layout_and_its_removal_restores_the_text(string newLine, string indent)
    {
        string text = Text.ReplaceLineEndings(newLine).Replace("    ", indent, StringComparison.Ordinal);

        string added = ResourceEdits.Add(text, In("web"), "systemd", Values("unit=u")).Text;

        Assert.Contains(
            $"-->{newLine}{indent}{indent}{indent}<systemd name=\"web\" unit=\"u\" reserved=\"1\"/>{newLine}", added,
                StringComparison.Ordinal);
        Assert.Equal(text, ResourceEdits.Remove(added, In("web"), "systemd:web", isRecursive: false).Text);
    }

    [Fact]
    public void Missing_sections_are_created() => Assert.Equal(
        "<cluster>\n  <rm>\n    <vm name=\"g\" path=\"/x\"/>\n  </rm>\n</cluster>",
        ServiceEdits.Add("<cluster/>", new("vm:g"), Values("path=/x")).Text);

    [Fact]
    public void A_resource_is_nested_in_an_empty_tag() => AssertChange(
        ResourceEdits.Add(Text, In("web", "::1"), "ocf:heartbeat:Dummy", []),
        "\"::1\" />", "\"::1\">\n                <ocf name=\"web\" agent=\"heartbeat:Dummy\"/>\n            </ip>");

    [Fact]
    public void Values_stay_text()
    {
        const string Value = "'\"/><!-- & \t\r\n🙂";

        string edited = ServiceEdits.Set(Text, new("service:web"), [new("domain", Value), new("depend", Value)]).Text;

        Assert.Equal(["web", Value, Value], XElement.Parse(edited).Descendants("service").First().Attributes().Select(one => one.Value));
    }

    [Theory]
    [InlineData("a b=1")]
    [InlineData("{x}y=1")]
    [InlineData("a=\u0001")]
    public void Names_and_values_that_XML_cannot_hold_are_refused(string assignment) =>
        AssertRefused(ServiceEdits.Set(Text, new("service:web"), Values(assignment)), "invalid name or value");

    [Fact]
    public void A_comment_beside_a_removed_resource_survives() =>
        AssertChange(ResourceEdits.Remove(Text, In("web"), "ip:::1", isRecursive: false), "<ip address=\"::1\" />", "");

    [Fact]
    public void Through_a_reference_parameters_go_to_the_definition_and_tree_attributes_to_the_reference() => AssertChange(
        ResourceEdits.Set(Text, In("web"), "script:init", Values("file=/new", "__independent_subtree=1")),
        "file=\"/init\"", "file=\"/new\"", "ref=\"/init\"", "ref=\"init\" __independent_subtree=\"1\"");

    [Fact]
    public void Renaming_a_shared_resource_updates_its_references() =>
        AssertChange(ResourceEdits.Set(Text, Shared, "all", Values("name=any")), "all", "any");

    [Fact]
    public void A_parent_selects_one_of_several_references() =>
        AssertChange(ResourceEdits.Remove(Text, In("nfs", "b"), "all", isRecursive: false), "<nfsclient ref='all'/>", "");

    [Fact]
    public void An_action_override_is_added_and_removed()
    {
        string set = ResourceEdits.Set(Text, In("web"), "init", Values("status.interval=5s", "status.timeout=9")).Text;
        string unset = ResourceEdits.Set(set, In("web"), "init", Values("status.interval", "status.timeout")).Text;

        Assert.Contains(
            new ResourceAction("status", 0, TimeSpan.FromSeconds(9), TimeSpan.FromSeconds(5)),
            Read(set).Configuration!.Resources.Single(resource => resource.Name == "init").Actions);
        Assert.DoesNotContain("<action", unset, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_service_takes_its_own_dependencies_along() =>
        Assert.DoesNotContain("guest", ServiceEdits.Remove(Text, new("vm:guest")).Text, StringComparison.Ordinal);

    [Fact]
    public void Members_of_an_ordered_domain_are_ranked_by_position() => AssertChange(
        DomainEdits.Set(Text, "d", ["n2", "n1:5"], []),
        "\"1\"/> <!-- fast -->", "\"5\"/> <!-- fast -->\n                <failoverdomainnode name=\"n2\" priority=\"1\"/>");

    [Fact]
    public void An_edit_that_would_affect_more_than_it_names_is_refused()
    {
        AssertRefused(ResourceEdits.Set(Text, In("nfs", "b"), "all", Values("options=ro")), "--shared");
        AssertRefused(ResourceEdits.Remove(Text, In("nfs"), "all", isRecursive: false), "matches 2 resources");
        AssertRefused(ResourceEdits.Remove(Text, In("nfs"), "fs:a", isRecursive: false), "contains nfsexport:a, nfsclient:all");
        AssertRefused(ResourceEdits.Remove(Text, Shared, "init", isRecursive: true), "used by service:web");
        AssertRefused(ServiceEdits.Remove(Text, new("service:web")), "dependency of service:nfs");
        AssertRefused(ServiceEdits.Remove(Text, new("service:nfs")), "dependency of vm:guest");
        AssertRefused(DomainEdits.Remove(Text, "d"), "used by service:web");
    }

    [Fact]
    public void Mistakes_are_named()
    {
        AssertRefused(ResourceEdits.Add(Text, In("wbe"), "ip", []), "\"service:web\"");
        AssertRefused(ResourceEdits.Add(Text, In("web"), "scirpt", []), "\"script\"");
        AssertRefused(ServiceEdits.Add(Text, new("service:web"), []), "already exists");
        AssertRefused(ServiceEdits.Add(Text, new("primary:db"), []), "use NAME, vm:NAME, clone:NAME");
        AssertRefused(ServiceEdits.Set(Text, new("service:web"), Values("domian")), "not set");
        AssertRefused(DomainEdits.Add(Text, "e", ["n1:1"], []), "ordered=1");
    }

    [Theory]
    [InlineData("port=80", null)]
    [InlineData("port=http", "an integer for port")]
    [InlineData("tls=1", "a value for port")]
    [InlineData("port=80 tls=maybe", "a boolean for tls")]
    [InlineData("port=80 tsl=1", "\"tls\"")]
    public void Only_new_findings_are_reported_and_metadata_is_checked(string values, string? expected)
    {
        const string Metadata = """
            <resource-agent name="x"><parameters>
              <parameter name="port" required="1"><content type="integer" default=""/></parameter>
              <parameter name="tls"><content type="boolean"/></parameter>
            </parameters></resource-agent>
            """;
        ConfigurationResult after = Read(ResourceEdits.Add(Text, In("web"), "site:x", Values(values.Split(' '))).Text);

        ConfigProblem[] findings = [.. EditFindings.Between(Read(Text), after, [AgentDescriptions.Parse("site:x", Metadata)!])];

        Assert.Equal(["site:x"], EditFindings.ChangedAgents(Read(Text), after));
        Assert.Empty(EditFindings.ChangedAgents(after, after));
        Assert.All(findings, finding => Assert.Contains(expected ?? "no finding", finding.Text, StringComparison.Ordinal));
        Assert.Equal(expected is null ? 0 : 1, findings.Length);
    }

    private static ConfigurationResult Read(string text) => ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn);

    private static ResourceScope In(string service, params string[] parents) => new(ServiceName.Parse(service), parents);

    private static Assignment[] Values(params string[] words) =>
        [.. words.Select(word => word.Split('=')).Select(pair => new Assignment(pair[0], pair.ElementAtOrDefault(1)))];

    /// <summary>Asserts that the result differs from the text by exactly these pairs of old and new strings.</summary>
    private static void AssertChange(EditResult result, params string[] pairs)
    {
        Assert.Null(result.Refusal);
        Assert.Equal(pairs.Chunk(2).Aggregate(Text, (text, pair) => text.Replace(pair[0], pair[1], StringComparison.Ordinal)), result.Text);
    }

    private static void AssertRefused(EditResult result, string reason)
    {
        Assert.Contains(reason, result.Refusal, StringComparison.Ordinal);
        Assert.Equal(Text, result.Text);
    }
}
