using Microsoft.Extensions.Configuration;
using Quorate.Hosting.Settings;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_a_setting_is_mistyped
{
    [Fact]
    public void Only_that_name_is_reported_and_not_its_value()
    {
        IConfiguration settings = new ConfigurationBuilder()
            .AddCommandLine(["Quorate:Databse=secret", "QUORATE:NODE=n1", "Quorate:Alerts:chat:Url=x", "Other=1"]).Build();

        Assert.Equal(["Databse (did you mean Database?)"], QuorateSettings.UnknownNames(settings));
    }
}
