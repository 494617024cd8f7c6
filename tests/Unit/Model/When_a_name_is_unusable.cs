using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Model;

[Trait("Message", "1066")]
public sealed class When_a_name_is_unusable
{
    private const string Template = """
        <cluster name="CLUSTER" config_version="1">
          <clusternodes>
            <clusternode name="NODE" nodeid="1"><fence><method name="METHOD"><device name="DEVICE"/></method></fence></clusternode>
          </clusternodes>
          <fencedevices><fencedevice name="DEVICE" agent="fence_apc"/></fencedevices>
          <rm>
            <failoverdomains><failoverdomain name="DOMAIN"><failoverdomainnode name="NODE"/></failoverdomain></failoverdomains>
            <resources><script name="SHARED" file="/a"/></resources>
            <service name="SERVICE"><script name="INLINE" file="/b"/></service>
            <vm name="GUEST"/>
          </rm>
        </cluster>
        """;

    [Theory]
    [InlineData("CLUSTER", 255)]
    [InlineData("NODE", 128)]
    [InlineData("METHOD", 255)]
    [InlineData("DEVICE", 255)]
    [InlineData("DOMAIN", 255)]
    [InlineData("SHARED", 255)]
    [InlineData("INLINE", 255)]
    [InlineData("SERVICE", 247)]
    [InlineData("GUEST", 252)]
    public void A_new_one_is_an_error_and_a_stored_one_a_warning(string kind, int lengthMax)
    {
        Assert.Empty(Findings(Read(kind, new string('é', lengthMax))));
        foreach (string name in (string[])[new('x', lengthMax + 1), "a&#9;b", "a&#10;", "&#127;", "a&#x9b;2J"])
        {
            ConfigurationResult read = Read(kind, name);

            ConfigProblem asNew = Assert.Single(Findings(UnusableName.RefuseNew(read, Read(kind, "other").Configuration)));
            ConfigProblem asStored = Assert.Single(Findings(UnusableName.RefuseNew(read, read.Configuration)));

            Assert.Equal((ConfigSeverity.Error, ConfigSeverity.Warning), (asNew.Severity, asStored.Severity));
            Assert.DoesNotContain(asNew.Text, char.IsControl);
            Assert.Equal(2, read.Configuration?.Services.Length);
        }
    }

    [Fact]
    public void An_edit_cannot_add_one_and_is_not_blocked_by_a_stored_one()
    {
        ConfigurationResult bad = Read("SERVICE", "a&#9;b");

        Assert.Equal(ConfigSeverity.Error, Assert.Single(EditFindings.Between(Read("SERVICE", "web"), bad, [])).Severity);
        Assert.Empty(EditFindings.Between(bad, bad, []));
    }

    private static ConfigurationResult Read(string kind, string name) =>
        ClusterConfigurationReader.Read(Template.Replace(kind, name, StringComparison.Ordinal), ResourceTypeCatalog.BuiltIn);

    private static IEnumerable<ConfigProblem> Findings(ConfigurationResult read) =>
        read.Problems.Where(problem => problem.Code == ProblemCode.UnusableName);
}
