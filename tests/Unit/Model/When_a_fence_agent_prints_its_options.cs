using System.Collections.Immutable;
using Quorate.Model.Fencing;

namespace Quorate.Tests.Unit.Model;

public sealed class When_a_fence_agent_prints_its_options
{
    private const string Metadata = """
        <resource-agent>
          <parameters>
            <parameter name="kg2"><getopt mixed="--kg2=[key]"/><content type="string"/></parameter>
            <parameter name="door-code"><content type="string"/><shortdesc>Passphrase of the device</shortdesc></parameter>
            <parameter name="code" private="1"><content type="integer"/></parameter>
            <parameter name="word"><content type="password"/></parameter>
            <parameter name="identity_file"><content type="string"/><shortdesc>Identity file (private key)</shortdesc></parameter>
            <parameter name="ipport"><content type="integer" default="623"/></parameter>
            <parameter name="method"><content type="select"><option value="cycle"/></content></parameter>
          </parameters>
          <actions><action name="off"/></actions>
        </resource-agent>
        """;

    [Theory]
    [InlineData("kg2", "0a1b", "-y 0A1B", "-y ****")]
    [InlineData("door_code", "ab", "cab", "c****")]
    [InlineData("code", "42", "sent 42", "sent ****")]
    [InlineData("word", "yes", "sent yes", "sent ****")]
    [InlineData("hexadecimal_kg", "0a1b", "-y0a1b", "-y****")]
    [InlineData("passwd", "a'b c", """-P 'a'"'"'b c' or a%27b%20c or a&apos;b c or a\'b c""", "-P '****' or **** or **** or ****")]
    [InlineData("passwd", "left\u00e4right", @"'left\xe4right'", @"'****\xe4****'")]
    [InlineData("passwd", "\"ab!\"", "got ab!", "got ****")]
    public void Secrets_are_masked_by_metadata_or_name(string option, string value, string printed, string expected) =>
        Assert.Equal(expected, Mask(printed, option, value));

    [Theory]
    [InlineData("ip", "192.0.2.1", "no route to 192.0.2.1:623", "no route to [ip]:623")]
    [InlineData("username", "admin", "admin is no administrator", "[username] is no administrator")]
    [InlineData("identity_file", "/etc/id", "cannot read /etc/id", "cannot read [identity_file]")]
    [InlineData("devices", "/dev/sda,/dev/sdb", "/dev/sdb is busy", "[devices] is busy")]
    [InlineData("undeclared", "4711", "sent 4711", "sent [undeclared]")]
    [InlineData("ipport", "hunter2", "bad port hunter2", "bad port [ipport]")]
    [InlineData("proxy", "http://u:hunter2@p", "hunter2 was refused", "[proxy] was refused")]
    [InlineData("helper", "/bin/get", "sent password=hunter2", "sent password=***")]
    public void Other_values_are_replaced_by_the_name_of_their_option(string option, string value, string printed, string expected) =>
        Assert.Equal(expected, Mask(printed, option, value));

    [Theory]
    [InlineData("passwd_script", "Unable to run ipmitool -P hunter2", "output is withheld because of passwd_script")]
    [InlineData("token_file", "hunter2: Connection timed out", "Connection timed out; output is withheld because of token_file")]
    [InlineData("passwd_script", "", "")]
    public void A_secret_that_the_agent_reads_itself_leaves_only_known_phrases(string option, string printed, string expected) =>
        Assert.Equal(expected, Mask(printed, option, "/etc/get"));

    [Theory]
    [InlineData("ipport", "6230")]
    [InlineData("method", "cycle")]
    [InlineData("port", "n1")]
    [InlineData("port", "12")]
    [InlineData("lanplus", "on")]
    [InlineData("key", "1")]
    [InlineData("passwd", "")]
    public void Harmless_values_are_shown(string option, string value) =>
        Assert.Equal($"got {value} here", Mask($"got {value} here", option, value));

    private static string Mask(string printed, string option, string value)
    {
        FenceDevice device = new("pdu", "fence_test", false, ImmutableSortedDictionary<string, string>.Empty.Add(option, value));
        return FenceOutput.Mask(printed, device with { Metadata = FenceMetadata.From((Metadata, null)) }, new("n1"));
    }
}
