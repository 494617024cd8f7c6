using Quorate.Cli.Import;
using static Quorate.Tests.Unit.Import.ImportedCib;

namespace Quorate.Tests.Unit.Import;

public sealed class When_a_resource_cannot_be_imported_safely
{
    private const string Dependents = """
        <rsc_colocation rsc='with' with-rsc='bad' score='INFINITY'/><rsc_order first='with' then='after'/>
        <rsc_order first='bad' then='free' kind='Optional'/>
        """;

    public static TheoryData<string, string, string> Cases => new()
    {
        { Primitive("bad", "ocf:heartbeat:Filesystem", "device=/dev/a directory=/a fstype=gfs2"), "", "gfs2 needs DLM" },
        { Clone("bad", Primitive("dlm", "ocf:pacemaker:controld")), "", "needs DLM" },
        { Clone("bad", Primitive("dlm", "systemd:dlm.service")), "", "needs DLM" },
        { $"<group id='bad'>{Primitive("ip")}{Primitive("vg", "ocf:heartbeat:LVM-activate", "vg_access_mode=lvmlockd")}</group>", "",
            "ip, vg" },
        { Clone("bad", Primitive("disk", "ocf:linbit:drbd"), "promotable=true master-max=2 notify=true"), "", "several promoted" },
        { Clone("bad", Primitive("disk", "ocf:linbit:drbd"), "promotable=true"), "", "without notifications" },
        { Clone("bad", Primitive("unique"), "globally-unique=true"), "", "instances differ" },
        { Clone("bad", Primitive("ip", "ocf:heartbeat:IPaddr2", "ip=192.0.2.1")), "", "on all nodes at once" },
        { $"<bundle id='bad'>{Primitive("inside")}</bundle>", "", "bundles" },
        { Primitive("bad", "nagios:check_ping"), "", "class nagios" },
        { Primitive("bad", "ocf:..:passwd"), "", "not a plain name" },
        { Primitive("bad", "systemd:a b"), "", "not a unit" },
        { Primitive("bad", parameters: "password=lrm://"), "", "cibsecret" },
        { Primitive("bad", parameters: "agent=x"), "", "parameter named agent" },
        { Primitive("bad", parameters: "1st=x"), "", "parameter named 1st" },
        { "<primitive id='bad' template='gone'/>", "", "template gone" },
        { Primitive("bad"), "<rsc_ticket id='site' rsc='bad' ticket='t'/>", "ticket (site)" },
        { Primitive("bad"), "<rsc_location rsc='bad'><rule id='r' score='-INFINITY'><rule id-ref='r'/></rule></rsc_location>",
            "refers to itself" },
        {
            "<primitive id='bad' class='ocf' provider='a' type='b'><instance_attributes><rule><expression attribute='#uname' "
                + "operation='eq' value='a'/></rule><nvpair name='nic' value='eth1'/></instance_attributes></primitive>",
            "", "other parameters on some nodes"
        },
        { Primitive("bad") + Primitive("vm", meta: "remote-node=guest"), "<rsc_location rsc='bad' node='guest' score='1'/>",
            "remote node guest" },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public void It_is_left_out_with_all_that_needs_it(string resources, string constraints, string reason)
    {
        ImportedCib cib = Of(resources + Primitive("with") + Primitive("after") + Primitive("free"), constraints + Dependents);

        Assert.Equal(2, cib.ExitCode);
        Assert.Equal(["bad", "with", "after"], cib.Ids(FindingKind.Refused));
        Assert.Contains(reason, cib.Import.Report.Findings.First().Text, StringComparison.Ordinal);
        Assert.Equal(["service:free"], cib.Import.Configuration!.Services.Select(service => service.Name.Value).Except(["service:vm"]));
    }

    [Fact]
    public void A_name_cannot_end_a_comment_or_control_the_terminal()
    {
        ImportedCib cib = Of(Primitive("a--&gt;&lt;service name=&quot;x&quot;/&gt;&#x9b;---", "nagios:x"));

        Assert.Empty(cib.Import.Configuration!.Services);
        Assert.Empty(cib.All("service"));
        Assert.DoesNotContain('\u009b', cib.Import.Text + cib.Import.Report.Findings.First());
    }
}
