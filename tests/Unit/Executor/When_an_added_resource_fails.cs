using Quorate.Executor.Core.Trees;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.Executor;

public sealed class When_an_added_resource_fails
{
    private const string Application = """<script name="app" file="/app"/>""";
    private const string Changed = """<script name="app" file="/other"/>""";
    private const string Report = """<script name="report" file="/report"/>""";
    private const string Disk = """<fs name="d" mountpoint="/d" device="/dev/d"/>""";

    [Theory]
    [InlineData(Application, Application + Report, "script:report", "script:report")]
    [InlineData(Application, Report + Changed, "script:report", "script:report")]
    [InlineData(Application, Disk + Application + Report, "fs:d", "fs:d script:report")]
    public void It_is_left_out_with_the_additions_that_may_use_it(string before, string after, string failed, string leftOut) =>
        Assert.Equal(leftOut, LeftOut(before, after, failed));

    [Theory]
    [InlineData(Application, Changed, "script:app")]
    [InlineData("", Report, "script:report")]
    [InlineData(Application, Disk + Changed, "fs:d")]
    [InlineData(Application, """<script name="report" file="/report">""" + Application + "</script>", "script:report")]
    [InlineData("""<ip address="10.0.0.1"/>""" + Application, """<ip address="10.0.0.2"/>""" + Application, "ip:10.0.0.2")]
    public void The_service_fails_if_nothing_healthy_can_go_on(string before, string after, string failed) =>
        Assert.Equal("", LeftOut(before, after, failed));

    [Theory]
    [InlineData("fs:d", "fs:d script:report")]
    [InlineData("script:report", "script:report")]
    [InlineData("script:app", "")]
    public void The_next_start_of_the_service_can_do_without_it(string failed, string leftOut)
    {
        ResourceNode tree = When_a_change_is_planned.Read(Disk + Application + Report).Services[0].Tree;

        var resources = Additions.AtStart(tree, ["fs:d", "script:report"])
            .LeftOutWith(ResourceOrder.Start(tree).Single(node => node.Label == failed));

        Assert.Equal(leftOut, string.Join(' ', resources.Select(node => node.Label)));
    }

    private static string LeftOut(string before, string after, string failed)
    {
        ClusterConfiguration old = When_a_change_is_planned.Read(before);
        ClusterConfiguration present = When_a_change_is_planned.Read(after);
        (ResourceNode running, ResourceNode wanted) = (old.Services[0].Tree, present.Services[0].Tree);
        Additions additions = new(running, wanted, ChangePlan.Of(ConfigurationDelta.Between(old, present), running, wanted, []), []);

        ResourceNode resource = ResourceOrder.Start(wanted).Single(node => node.Label == failed);
        return string.Join(' ', additions.LeftOutWith(resource).Select(node => node.Label));
    }
}
