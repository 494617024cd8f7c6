using Quorate.Model.Editing;

namespace Quorate.Tests.Unit.Editing;

public sealed class When_a_version_is_summarized
{
    private const string Before = """
        <cluster name="c" config_version="1">
          <clusternodes>
            <clusternode name="n1"><fence><method name="1"><device name="pdu" port="1"/></method></fence></clusternode>
          </clusternodes>
          <fencedevices><fencedevice name="pdu" passwd="hunter1"/></fencedevices>
          <rm><service name="web"><ip address="192.0.2.1"/><script name="a" file="/a"/></service></rm>
        </cluster>
        """;

    [Theory]
    [InlineData("config_version=\"1\">", "config_version='2'><!-- hunter2 -->", "only comments, layout or order")]
    [InlineData("hunter1", "hunter2", "changed fencedevice pdu (passwd)")]
    [InlineData("port=\"1\"", "port='2'", "changed clusternode n1 (device port)")]
    [InlineData("</clusternodes>", "<clusternode name='n2'/></clusternodes>", "added clusternode n2")]
    [InlineData("<rm>", "<totem token='5000'/><rm status_poll_interval='2'>", "added totem; changed rm (status_poll_interval)")]
    [InlineData("<rm>", "<rm><resources><netfs name='d' options='password=hunter2'/></resources>", "added netfs d")]
    [InlineData("name=\"web\"", "name='shop'", "added service shop; removed service web")]
    [InlineData("<ip address=\"192.0.2.1\"/>", "<fs name='d'/>", "changed service web (fs added, ip removed)")]
    [InlineData("file=\"/a\"", "file='/b' verify='login hunter2'", "changed service web (script file, script verify)")]
    [InlineData("<ip address=\"192.0.2.1\"/><script name=\"a\" file=\"/a\"/>", "<script name='a' file='/a'/><ip address='192.0.2.1'/>",
        "changed service web (order)")]
    [InlineData("</cluster>", "", "cannot be compared with the version before")]
    public void It_names_what_has_changed_and_no_value(string old, string replacement, string summary) =>
        Assert.Equal(summary, ChangeSummary.Of(Before, Before.Replace(old, replacement, StringComparison.Ordinal)));

    [Fact]
    public void A_large_change_is_counted()
    {
        string services = string.Concat(Enumerable.Range(1, 2000).Select(number => $"<service name='s{number}'/>"));

        string summary = ChangeSummary.Of(Before, Before.Replace("</rm>", $"{services}</rm>", StringComparison.Ordinal));

        Assert.Equal("added service s1; added service s2; added service s3; and 1997 more", summary);
    }
}
