using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Tests.Unit.Model;

public sealed class When_a_change_is_planned
{
    private const string Volume = """<lvm name="v" vg_name="vg" lv_name="ONE"/>""";
    private const string Disk = """<fs name="d" mountpoint="/srv/d" device="/dev/ONE"/>""";
    private const string Address = """<ip address="10.0.0.1"/>""";
    private const string Application = """<script name="app" file="/app"/>""";
    private const string Database = """<script name="db" file="/ONE"/>""";

    [Theory]
    [InlineData(Disk + Address + Application, "script:app fs:d", "fs:d script:app")]
    [InlineData(Volume + """<fs name="d" mountpoint="/d" device="/dev/x"/>""" + Application,
        "script:app fs:d lvm:v", "lvm:v fs:d script:app")]
    [InlineData("""<ip address="10.0.0.1" sleeptime="ONE"/><apache name="www"/>""", "apache:www ip:10.0.0.1", "ip:10.0.0.1 apache:www")]
    [InlineData(Database + Application, "script:app script:db", "script:db script:app")]
    [InlineData(Disk + """<fs name="in" mountpoint="/srv/d/in" device="/dev/x"/>""", "fs:in fs:d", "fs:d fs:in")]
    [InlineData(Disk + """<nfsclient name="c" target="*" path="/srv/d"/>""", "nfsclient:c fs:d", "fs:d nfsclient:c")]
    [InlineData(Disk + """<ip address="10.0.0.1"><script name="app" file="/app"/></ip>""", "script:app fs:d", "fs:d script:app")]
    [InlineData("""<ocf name="m" agent="heartbeat:Filesystem" device="ONE"/><ocf name="a" agent="heartbeat:IPaddr2"/>"""
        + """<ocf name="u" agent="site:daemon"/>""", "ocf:u ocf:m", "ocf:m ocf:u")]
    public void What_may_use_a_changed_resource_stops_before_it_and_starts_after_it(string resources, string down, string up)
    {
        TreeDelta plan = Plan(resources, resources.Replace("ONE", "2", StringComparison.Ordinal));

        Assert.Equal((down, up), (Text(plan.Down), Text(plan.Up)));
    }

    [Theory]
    [InlineData(Application + Database, "script:db")]
    [InlineData(Disk + """<fs name="other" mountpoint="/srv/dd" device="/dev/x"/>""" + Address, "fs:d")]
    [InlineData("""<nfsclient name="c" target="ONE" path="/d"/>""" + Address + Application, "nfsclient:c")]
    [InlineData("""<script name="db" file="/ONE" __independent_subtree="1"/>""" + Application, "script:db")]
    public void What_cannot_use_it_keeps_running(string resources, string restarted)
    {
        TreeDelta plan = Plan(resources, resources.Replace("ONE", "2", StringComparison.Ordinal));

        Assert.Equal((restarted, restarted), (Text(plan.Down), Text(plan.Up)));
    }

    [Fact]
    public void A_removal_restarts_the_users_and_an_addition_restarts_nothing()
    {
        TreeDelta removal = Plan(Address + Application, Application);
        TreeDelta addition = Plan(Application, Disk + Address + Application);

        Assert.Equal(("script:app ip:10.0.0.1", "script:app"), (Text(removal.Down), Text(removal.Up)));
        Assert.Equal("it may use ip:10.0.0.1, which stops", removal.Down[0].Reason);
        Assert.Equal(("", "fs:d ip:10.0.0.1"), (Text(addition.Down), Text(addition.Up)));
    }

    [Theory]
    [InlineData(Application, "script:db", "")]
    [InlineData("""<script name="db" file="/right"/>""" + Application, "script:db", "script:db")]
    [InlineData(Address + Database + Application, "", "ip:10.0.0.1 script:db")]
    public void A_resource_that_was_left_stopped_has_no_users_and_is_tried_again(string after, string down, string up)
    {
        TreeDelta plan = Plan(Database + Application, after, "script:db");

        Assert.Equal((down, up), (Text(plan.Down), Text(plan.Up)));
    }

    [Fact]
    public void A_failed_non_critical_resource_stays_stopped_until_it_is_changed()
    {
        const string Optional = """<script name="db" file="/ONE" __independent_subtree="2"/>""";

        Assert.Equal("ip:10.0.0.1", Text(Plan(Optional, Optional + Address, "script:db").Up));
        Assert.Equal("script:db", Text(Plan(Optional, Optional.Replace("ONE", "2", StringComparison.Ordinal), "script:db").Up));
    }

    [Fact]
    public void A_comparison_of_two_files_lists_no_operation_for_a_rename()
    {
        ConfigurationDelta delta = ConfigurationDelta.Between(Read(Application), Read("""<script name="other" file="/app"/>"""));

        Assert.Empty(Assert.Single(ChangeReport.Of(delta, null)).Operations);
    }

    private static TreeDelta Plan(string before, string after, params string[] leftStopped)
    {
        (ClusterConfiguration old, ClusterConfiguration present) = (Read(before), Read(after));
        return ChangePlan.Of(ConfigurationDelta.Between(old, present), old.Services[0].Tree, present.Services[0].Tree, leftStopped);
    }

    internal static ClusterConfiguration Read(string resources) =>
        Conf.ReadRm($"""<service name="s">{resources}</service>""").Configuration!; // It is well-formed.

    private static string Text(IEnumerable<ResourceOperation> operations) =>
        string.Join(' ', operations.Select(operation => operation.Node.Label));
}
