using System.Xml.Linq;
using Quorate.Cli.Import;
using Quorate.Executor.Core.Agents;
using static Quorate.Tests.Unit.Import.ImportedCib;

namespace Quorate.Tests.Unit.Import;

public sealed class When_resources_and_constraints_are_imported
{
    private const string Check = "<op id='check' name='monitor' interval='10s'/>";

    private static readonly string Three = Primitive("x") + Primitive("y") + Primitive("z");

    [Fact]
    public void An_agent_gets_the_id_and_the_parameters_that_Pacemaker_gave_it()
    {
        ImportedCib cib = Of(Primitive("web", parameters: "state=/run/a&amp;b&quot;--c"));

        AgentInvocation run = InvocationOf.Monitor(cib.Import.Configuration!.Services[0].Tree.Children[0])!;

        Assert.True(run.HasPacemakerEnvironment);
        Assert.Equal("web", run.Environment["OCF_RESOURCE_INSTANCE"]);
        Assert.Equal(
            ["OCF_RESKEY_state=/run/a&b\"--c"],
            run.Environment.Where(pair => pair.Key.StartsWith("OCF_RESKEY_", StringComparison.Ordinal) && !pair.Key.Contains("CRM_meta"))
                .Select(pair => $"{pair.Key}={pair.Value}"));
    }

    [Fact]
    public void Templates_references_and_defaults_apply_in_Pacemakers_order()
    {
        ImportedCib cib = Of(
            """
            <template id='guest' class='ocf' provider='heartbeat' type='Xen'>
              <instance_attributes><nvpair id='file' name='xmfile' value='/t'/><nvpair name='name' value='dom'/></instance_attributes>
              <operations><op name='monitor' interval='PT1M'/><op name='stop' interval='0' timeout='2min'/></operations>
            </template>
            <primitive id='vm' template='guest'>
              <instance_attributes score='1'><nvpair name='xmfile' value='/low'/></instance_attributes>
              <instance_attributes score='2'><nvpair name='xmfile' value='/high'/><nvpair id-ref='file' name='other'/></instance_attributes>
            </primitive>
            """,
            more: """
            <op_defaults>
              <meta_attributes><rule><op_expression name='start'/></rule><nvpair name='timeout' value='500ms'/></meta_attributes>
              <meta_attributes><rule><rsc_expression type='Other'/></rule><nvpair name='timeout' value='1'/></meta_attributes>
            </op_defaults>
            """);

        Assert.Equal(
            "agent=heartbeat:Xen ocf_environment=pacemaker xmfile=/high other=/t name_parameter=dom", Describe(cib.Find("ocf", "vm")));
        Assert.Equal(["timeout=120s", "timeout=500ms", "interval=60s"], cib.All("action").Select(Describe));
        Assert.Equal(0, cib.ExitCode);
    }

    [Theory]
    [InlineData("<rsc_colocation score='INFINITY'><resource_set><resource_ref id='z'/><resource_ref id='x'/><resource_ref id='y'/>"
        + "</resource_set></rsc_colocation>", "z x y")]
    [InlineData(
        "<rsc_colocation score='INFINITY'><resource_set sequential='false'><resource_ref id='x'/><resource_ref id='y'/></resource_set>"
        + "<resource_set><resource_ref id='z'/></resource_set></rsc_colocation>", "z x y")]
    [InlineData("<rsc_colocation rsc='both' with-rsc='x' score='INFINITY'/><rsc_order first='z' first-action='stop' then='y'/>"
        + "<rsc_order first='z' then='x'/>", "y z x")]
    public void Sets_tags_and_orders_give_the_start_order(string constraints, string expected)
    {
        ImportedCib cib = Of(Three, constraints, "<tags><tag id='both'><obj_ref id='y'/><obj_ref id='z'/></tag></tags>");

        Assert.Equal(expected.Split(' '), cib.Resources(expected[..1]));
    }

    [Fact]
    public void A_stopped_member_and_those_after_it_become_a_disabled_follower()
    {
        ImportedCib cib = Of($"<group id='g'>{Primitive("x")}{Primitive("y", meta: "target-role=Stopped")}{Primitive("z")}</group>");

        Assert.Equal(["x"], cib.Resources("g"));
        Assert.Equal(["y", "z"], cib.Resources("y"));
        Assert.Equal(["service:g"], cib.Place("", [], "").Keys.Select(name => name.Value));
        Assert.Equal("colocate=follow", Describe(cib.Find("target", "service:g")));
    }

    [Theory]
    [InlineData("<expression attribute='p' operation='lt' value='1'/>", "p ge 1 or undefined p")]
    [InlineData(
        "<expression attribute='p' operation='defined'/><expression attribute='p' operation='lte' value='0'/>", "p gt 0 or undefined p")]
    [InlineData("<expression attribute='p' operation='ne' value='up'/>", "p eq up")]
    [InlineData("<expression attribute='p' operation='eq' value='1'/><expression attribute='#uname' operation='eq' value='A'/>",
        "#uname eq a and p ne 1 or #uname eq b or #uname eq c")]
    public void A_ban_on_changing_attributes_becomes_its_negation(string expressions, string where) => Assert.Equal(
        where,
        Of(Primitive("x"), $"<rsc_location rsc='x'><rule score='-INFINITY'>{expressions}</rule></rsc_location>")
            .Find("service", "x").Attribute("where")!.Value);

    [Theory]
    [InlineData("2026-05-01 00:00:00Z", "a b c")]
    [InlineData("2026-07-01 00:00:00 +02:00", "b c")]
    public void A_ban_with_an_end_keeps_its_present_result(string end, string nodes)
    {
        ImportedCib cib = Of(Primitive("x"), $"""
            <rsc_location id='until' rsc='x'><rule score='-INFINITY'>
              <expression attribute='#uname' operation='eq' value='a'/><date_expression operation='lt' end='{end}'/>
            </rule></rsc_location>
            """);

        Assert.Equal(nodes, Allowed(cib));
        Assert.Equal(["until"], cib.Ids(FindingKind.Difference));
    }

    [Theory]
    [InlineData("<rsc_location rsc='x' node='a' score='-1'/>", "", "b c")]
    [InlineData("<rsc_location rsc-pattern='^[[:alpha:]]$' node='b' score='-INFINITY'/>", "", "a c")]
    [InlineData("<rsc_location rsc-pattern='!^x' node='b' score='-INFINITY'/>", "", "a b c")]
    [InlineData("<rsc_location rsc='x' node='c' score='0'/>", "symmetric-cluster=false", "c")]
    [InlineData("<rsc_location rsc='x' node='c' score='0' resource-discovery='exclusive'/><rsc_location rsc='x' node='b' score='1'/>",
        "", "c")]
    public void Locations_restrict_the_nodes(string constraints, string options, string nodes) =>
        Assert.Equal(nodes, Allowed(Of(Primitive("x"), constraints, options: options)));

    [Theory]
    [InlineData("99", "ordered=1", 0)]
    [InlineData("100", "ordered=1 nofailback=1", 1)]
    [InlineData("200", "ordered=1 nofailback=1", 0)]
    public void Stickiness_is_compared_with_the_differences_of_the_scores(string stickiness, string domain, int exitCode)
    {
        ImportedCib cib = Of(
            Primitive("x", meta: $"resource-stickiness={stickiness}"),
            "<rsc_location rsc='x' node='a' score='200'/><rsc_location rsc='x' node='b' score='100'/>");

        Assert.Equal((domain, exitCode), (Describe(cib.Find("failoverdomain", "x")), cib.ExitCode));
    }

    [Theory]
    [InlineData("<rsc_order id='it' first='x' then='y' kind='Serialize'/>")]
    [InlineData("<rsc_order id='it' first='x' then='y' kind='Optional'/>")]
    [InlineData("<rsc_order id='it' first='x' then='y' first-action='start' then-action='stop'/>")]
    [InlineData("<rsc_order id='it' first='x' then='y'/>")]
    [InlineData("<rsc_order first='x' then='y' symmetrical='false'/><rsc_order id='it' first='y' then='x' symmetrical='false'/>")]
    [InlineData("<rsc_colocation id='it' rsc='x' with-rsc='y' score='INFINITY' node-attribute='site'/><rsc_order first='y' then='x'/>")]
    [InlineData("<rsc_colocation id='it' rsc='x' with-rsc='y' score='-INFINITY'/>")]
    [InlineData("<rsc_location id='it' rsc='x' node='a' score='1'><lifetime/></rsc_location>")]
    [InlineData("<rsc_colocation id='it' rsc='x' with-rsc='y' score='500'/><rsc_location rsc='x' node='a' score='-INFINITY'/>")]
    [InlineData("<rsc_colocation id='it' rsc='x' with-rsc='y' score='always'/>")]
    [InlineData("<rsc_location id='it' rsc='x' node='a' score='-never'/>")]
    [InlineData("<rsc_future id='it'/>")]
    public void A_constraint_without_an_exact_equivalent_is_listed(string constraints) =>
        Assert.Equal(["it"], Of(Three, constraints).Ids(FindingKind.Difference));

    [Theory]
    [InlineData("allow-migrate=true", Check, "", "", "allow-migrate")]
    [InlineData("is-managed=false", Check, "", "", "x")]
    [InlineData("", "<op id='it' name='monitor' interval='5' on-fail='fence'/>", "", "", "it")]
    [InlineData("", "<op id='it' name='monitor' interval='5' on-fail='ignore'/>", "", "", "it")]
    [InlineData("", "<op id='it' name='monitor' interval='soon'/>", "", "", "it")]
    [InlineData("", "<op id='it' name='stop' interval='0' on-fail='ignore'/>", "", "", "it")]
    [InlineData("", "<op id='it' name='monitor' interval='60'/>" + Check, "", "", "it")]
    [InlineData("", Check, "<alerts><alert id='it' path='/bin/mail'/></alerts>", "", "it")]
    [InlineData("", Check, "<acls><acl_role id='it'/></acls>", "", "it")]
    [InlineData("", Check, "", "no-quorum-policy=freeze", "no-quorum-policy")]
    [InlineData("", Check, "", "fencing-enabled=false", "fencing-enabled")]
    [InlineData("", Check, "", "from-the-future=1", "from-the-future")]
    public void A_setting_without_an_exact_equivalent_is_listed(string meta, string operations, string more, string options, string id) =>
        Assert.Equal(
            [id], Of(Primitive("x", meta: meta, operations: operations), more: more, options: options).Ids(FindingKind.Difference));

    [Fact]
    public void A_primary_takes_over_the_rule_of_its_follower_and_leads_the_followers_other_primary()
    {
        ImportedCib cib = Of(
            Clone("one", Primitive("x"), "promotable=true") + Clone("two", Primitive("y"), "promotable=true") + Primitive("z"),
            """
            <rsc_colocation rsc='z' with-rsc='one' with-rsc-role='Promoted' score='INFINITY'/>
            <rsc_colocation rsc='z' with-rsc='two' with-rsc-role='Master' score='INFINITY'/>
            <rsc_location rsc='z'><rule score='-INFINITY'><expression attribute='p' operation='not_defined'/></rule></rsc_location>
            """);

        var owners = cib.Place("", [], "b:p=1 c:p=1 a:master-x=9 b:master-x=5 c:master-x=1 b:master-y=1 c:master-y=9");

        Assert.Equal(["b", "b", "b"], ((string[])["primary:one", "primary:two", "service:z"]).Select(name => owners[new(name)].Value));
    }

    [Fact]
    public void An_address_with_a_finite_colocation_joins_the_primary()
    {
        ImportedCib cib = Of(
            Primitive("y") + Clone("db", Primitive("x"), "promotable=true"),
            "<rsc_colocation rsc='y' with-rsc='db' with-rsc-role='Promoted' score='2000'/>");

        Assert.Equal("c", cib.Place("", [], "c:master-x=1")[new("service:y")].Value);
    }

    [Fact]
    public void A_primary_that_must_be_promoted_before_its_partner_leads_it()
    {
        ImportedCib cib = Of(Clone("db", Primitive("x"), "promotable=true") + Primitive("y"), """
            <rsc_colocation rsc='db' rsc-role='Promoted' with-rsc='y' score='INFINITY'/>
            <rsc_order first='db' first-action='promote' then='y' then-action='start'/>
            """);

        Assert.Equal("primary:db", cib.Find("service", "y").Attribute("depend")!.Value);
    }

    [Theory]
    [InlineData("<rsc_location id='drbd-fence-by-handler-r0' rsc='x' node='a' score='-INFINITY'/>", "drbd-fence-by-handler-r0")]
    [InlineData("<rsc_location rsc='x' node='a' score='-50'/>", "x")]
    [InlineData("<rsc_location rsc='x'><rule score='-INFINITY'><expression attribute='ready' operation='not_defined'/></rule>"
        + "</rsc_location>", "x")]
    public void A_ban_that_Pacemaker_could_lift_is_listed(string constraints, string id) => Assert.Equal(
        [id],
        Of(Primitive("x", meta: "resource-stickiness=100") + Clone("c", Primitive("y", "ocf:pacemaker:ping")), constraints)
            .Ids(FindingKind.Difference));

    [Theory]
    [InlineData("", "<rsc_location rsc='c' node='a' score='-INFINITY'/>", "clone:c@b")]
    [InlineData("promotable=true", "", "primary:c")]
    public void A_clone_that_is_colocated_with_a_service_runs_where_it_can(string meta, string constraints, string placed)
    {
        ImportedCib cib = Of(
            Clone("c", Primitive("x"), meta) + Primitive("y"),
            "<rsc_colocation id='it' rsc='c' rsc-role='Promoted' with-rsc='y' score='INFINITY'/>" + constraints);

        var owners = cib.Place("", [], "b:master-x=1");

        Assert.Equal(("b", "b"), (owners[new(placed)].Value, owners[new("service:y")].Value));
        Assert.Contains("it", cib.Ids(FindingKind.Difference));
    }

    [Theory]
    [InlineData("clone-node-max=0", "")]
    [InlineData("", "target-role=Stopped")]
    public void Nothing_starts_that_needs_a_stopped_member_of_a_clone(string clone, string member)
    {
        ImportedCib cib = Of(
            Clone("c", $"<group id='g'>{Primitive("x")}{Primitive("y", meta: member)}</group>", clone) + Primitive("z"),
            "<rsc_colocation rsc='z' with-rsc='c' score='INFINITY'/>");

        Assert.DoesNotContain(new("service:z"), cib.Place("", [], "").Keys);
    }

    private static string Allowed(ImportedCib cib) =>
        string.Join(' ', (cib.All("failoverdomainnode") is [_, ..] members ? members : cib.All("clusternode")).Select(NameOf));

    private static string NameOf(XElement element) => element.Attribute("name")!.Value;
}
