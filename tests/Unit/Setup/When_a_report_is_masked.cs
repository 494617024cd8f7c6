using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Reports;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_a_report_is_masked
{
    private const string Current = """
        <cluster><totem token="3000"/><!-- was planted0 -->
          <fencedevice ip="192.0.2.1" passwd="planted1&amp;x"/><container options="-e DB_PASSWORD=planted2 -e 'API_TOKEN=a planted7'"/>
        </cluster>
        """;

    private readonly ReportMask _mask = new(
        ["""<cluster><fencedevice password="planted3"/></cluster>""", Current],
        "Quorate__Alerts__chat__Url=https://chat.example/planted4\n# planted5\nOTHER=planted6\nQuorate__TtlMilliseconds=5000\n");

    [Fact]
    public void The_configuration_and_the_settings_keep_only_what_is_no_secret()
    {
        string files = _mask.Configuration(Current) + _mask.Settings;

        Assert.DoesNotContain("planted", files, StringComparison.Ordinal);
        Assert.Matches("(?s)3000.*192.0.2.1.*TtlMilliseconds=5000", files);
    }

    [Fact]
    public void A_log_loses_current_former_and_generated_secrets_even_without_a_label() => Assert.Equal(
        "tried *** *** *** *** *** in 3000 ms",
        _mask.Text($"tried planted1&x planted2 planted3 https://chat.example/planted4 {Secrets.Derive("a", "b")} in 3000 ms"));
}
