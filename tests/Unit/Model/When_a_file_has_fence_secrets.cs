using Quorate.Model.Configuration;
using Quorate.Model.Deltas;

namespace Quorate.Tests.Unit.Model;

public sealed class When_a_file_has_fence_secrets
{
    private const string Secret = "Zq7x";

    private static readonly string Everywhere = Conf.Cluster($"""
        <clusternodes><clusternode name="n1" nodeid="1">
          <fence><method name="1"><device name="{Secret}a" port="{Secret}" action="{Secret}"/><device name="{Secret}b"/></method>
            <method name="2"><device name="{Secret}c" Action="{Secret}"/></method><method name="3"><device name="{Secret}d"/></method>
          </fence>
          <unfence><device name="{Secret}c" action="{Secret}"/><device name="{Secret}e"/></unfence>
        </clusternode></clusternodes>
        <fencedevices>
          <fencedevice name="{Secret}a" agent="/sbin/fence_apc -p {Secret}" passwd="{Secret}{Secret}"/><fencedevice name="{Secret}a"/>
          <fencedevice name="{Secret}c" agent="fence_scsi" key='{Secret}{Secret}'>{Secret}</fencedevice><FenceDevice name="{Secret}"/>
        </fencedevices>
        <fencedevice name="{Secret}" passwd="{Secret}"/>
        <rm><device login="{Secret}"/><pdu passwd="{Secret}"/></rm>
        """);

    [Fact]
    public void No_public_finding_quotes_a_value_of_a_device()
    {
        ConfigurationResult read = Conf.Read(Everywhere);

        Assert.Contains(read.Diagnostics, problem => problem.Text.Contains($"\"{Secret}b\"", StringComparison.Ordinal));
        Assert.All(read.Diagnostics, problem => Assert.DoesNotContain(Secret, problem.PublicText, StringComparison.OrdinalIgnoreCase));
        Assert.Empty(read.Configuration!.Services);
    }

    [Fact]
    public void No_difference_quotes_one()
    {
        string changed = Everywhere.Replace(Secret, $"{Secret}2", StringComparison.Ordinal);

        ConfigurationDelta delta = ConfigurationDelta.Between(Conf.Read(Everywhere).Configuration!, Conf.Read(changed).Configuration!);

        Assert.DoesNotContain(Secret, Assert.Single(ChangeReport.Lines(delta, null)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"")]
    [InlineData("'")]
    [InlineData("\" ")]
    [InlineData("&")]
    [InlineData($"&{Secret};")]
    [InlineData("<")]
    [InlineData("\"><")]
    [InlineData("\"></")]
    [InlineData($"\" {Secret}=\"\" {Secret}=\"")]
    [InlineData($"\" {Secret}:a=\"")]
    [InlineData("\u0001")]
    [InlineData(null)]
    public void No_syntax_error_quotes_the_file_wherever_it_is(string? inserted)
    {
        ConfigProblem[] errors = [.. Enumerable.Range(0, Everywhere.Length)
            .Select(index => inserted is null ? Everywhere[..index] : Everywhere.Insert(index, inserted))
            .SelectMany(text => Conf.Read(text).Problems).Where(problem => problem.Code == "Q1001")];

        Assert.NotEmpty(errors);
        Assert.All(errors, error => Assert.DoesNotMatch("Zq|q7|7x|'|0x", error.Text));
    }

    [Theory]
    [InlineData("<a>\n<b>\n</a>", "an end tag does not match the start tag in line 2 (column 3)")]
    [InlineData("<a b=\"c&d\"/>", "write &amp; for &")]
    [InlineData("<a b=\"c&d;\"/>", "an & begins no known entity")]
    [InlineData("<a b=\"c<d\"/>", "a value contains <")]
    [InlineData("<a b=\"c\"d\"/>", "a tag is malformed")]
    [InlineData("<a b=\"c", "a value has no closing quotation mark")]
    [InlineData("<a b=\"1\" b=\"2\"/>", "the same attribute twice")]
    [InlineData("<cluster>", "the file ends inside an element")]
    [InlineData("<a/><b/>", "a second root element")]
    [InlineData("<a><!-- a -- b --></a>", "a comment contains --")]
    [InlineData("text", "text outside the root element")]
    [InlineData("", "no root element")]
    public void A_syntax_error_is_still_explained(string text, string expected) =>
        Assert.Contains(expected, Assert.Single(Conf.Read(text).Problems).Text, StringComparison.Ordinal);
}
