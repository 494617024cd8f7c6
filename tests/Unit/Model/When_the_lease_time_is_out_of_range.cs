using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Model;

[Trait("Message", "1018")]
public sealed class When_the_lease_time_is_out_of_range
{
    [Theory]
    [InlineData(3, 200)]
    [InlineData(600_001, 600_000)]
    public void It_is_an_error_unless_it_is_already_active(int invalid, int valid)
    {
        ConfigurationResult read = Read(invalid);

        Assert.Equal(ConfigSeverity.Error, SeverityOf(read, null));
        Assert.Equal(ConfigSeverity.Error, SeverityOf(read, Read(valid).Configuration));
        Assert.Equal(ConfigSeverity.Warning, SeverityOf(read, read.Configuration));
        Assert.Null(SeverityOf(Read(valid), null));
    }

    private static ConfigSeverity? SeverityOf(ConfigurationResult read, ClusterConfiguration? active) =>
        UnusableName.RefuseNew(read, active).Diagnostics.SingleOrDefault(problem => problem.Code == "Q1018")?.Severity;

    private static ConfigurationResult Read(int token) => ClusterConfigurationReader.Read(
        $"<cluster name='c' config_version='1'><totem token='{token}'/></cluster>", ResourceTypeCatalog.BuiltIn);
}
