using System.Text.Json;
using System.Xml.Linq;
using Quorate.Contracts.Views;
using Quorate.Model.Editing;
using Quorate.Model.Resources;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Dashboard.Adding;
using Quorate.Tests.Unit.House;

namespace Quorate.Tests.Unit.Dashboard;

public sealed class When_the_form_adds_a_service
{
    private const string Before = """<cluster name="c" config_version="1"><!-- kept --><rm><service name="old"/></rm></cluster>""";

    [Fact]
    public void Resources_are_nested_as_in_the_form_and_empty_fields_are_not_set()
    {
        EditResult edit = Add("""
            {"type": "service", "attributes": {"name": "a:<b>", "domain": "front", "recovery": ""}, "resources": [
              {"type": "ip", "attributes": {"address": "192.0.2.1"}, "resources": [
                {"type": "heartbeat:nginx", "attributes": {"name": "www", "options": "\"&"}, "resources": [
                  {"type": "script", "attributes": {"name": "s", "file": "/s"}}]}]},
              {"type": "systemd", "attributes": {"name": "u", "unit": "u.service"}}]}
            """);

        Assert.Null(edit.Refusal);
        Assert.Contains("<!-- kept -->", edit.Text, StringComparison.Ordinal);
        Assert.Equal(
            """<service name="a:&lt;b&gt;" domain="front"><ip address="192.0.2.1">"""
            + """<ocf name="www" agent="heartbeat:nginx" options="&quot;&amp;"><script name="s" file="/s" /></ocf></ip>"""
            + """<systemd name="u" unit="u.service" reserved="1" /></service>""",
            XElement.Parse(edit.Text).Descendants("service").Last().ToString(SaveOptions.DisableFormatting));
    }

    [Fact]
    public void An_edit_keeps_all_that_the_form_does_not_show()
    {
        const string Text = """
            <cluster><rm><service name="s" domain="d"><!-- kept --><action name="stop" timeout="9"/><ip address="192.0.2.1"/>
            <script name="x" file="/a" note="1&#10;2"/></service></rm></cluster>
            """;
        ServiceDraft script = new("script", new() { ["name"] = "x", ["file"] = "/b", ["note"] = "12" }, []) { Origin = 2 };

        EditResult edit = new ServiceDraft("service", new() { ["name"] = "s", ["domain"] = "" }, [script]).Replace(Text, new("service:s"));

        Assert.Equal(
            """<service name="s"><!-- kept --><action name="stop" timeout="9" /><script name="x" file="/b" note="1&#xA;2" /></service>""",
            XElement.Parse(edit.Text).Descendants("service").Single().ToString(SaveOptions.DisableFormatting));
    }

    [Theory]
    [InlineData("{}", "needs a name")]
    [InlineData("""{"type": "service", "attributes": {"name": "old"}, "resources": [{"type": "ip"}]}""", "already exists")]
    [InlineData("""{"type": "service", "attributes": {"name": "a"}, "resources": [null, {"type": "pi"}, {"type": "ip"}]}""", "type pi")]
    [InlineData("""{"type": "service", "attributes": {"name": "a", "no name": "1"}}""", "invalid name or value")]
    [InlineData("""{"type": "service", "attributes": {"name": "a\u0001"}}""", "")]
    public void Bad_input_is_refused(string json, string reason) =>
        Assert.Contains(reason, Assert.IsType<string>(Add(json).Refusal), StringComparison.Ordinal);

    [Fact]
    public void Every_required_parameter_of_a_built_in_type_is_described() => Findings.AssertNone(
        "Describe these in AgentParameters.",
        from type in ResourceTypeCatalog.BuiltIn.Types
        from parameter in AgentParameters.Of(AgentDescriptions.Of(type))
        where parameter is { IsRequired: true, Description: "" }
        select $"{type.Name}.{parameter.Name}");

    [Fact]
    public void Every_description_belongs_to_a_parameter() => Assert.Empty(AgentParameters.Descriptions.Keys.Except(
        ResourceTypeCatalog.BuiltIn.Types.SelectMany(type =>
            type.Parameters.SelectMany(parameter => new[] { parameter.Name, $"{type.Name}.{parameter.Name}" }))));

    [Fact]
    public void An_OCF_agent_also_asks_for_the_name_of_the_resource()
    {
        AgentView agent = new()
        {
            Name = "heartbeat:nginx",
            Parameters =
            [
                new() { Name = "port", IsRequired = true, Default = "80", Description = "" },
                new() { Name = "configfile", IsRequired = true, Description = "" },
            ],
        };

        Assert.Equal(["name", "configfile"], AgentParameters.Of(agent).TakeWhile(AgentParameters.IsNeeded).Select(one => one.Name));
    }

    private static EditResult Add(string json) =>
        Assert.IsType<ServiceDraft>(JsonSerializer.Deserialize<ServiceDraft>(json, JsonSerializerOptions.Web)).AddTo(Before);
}
