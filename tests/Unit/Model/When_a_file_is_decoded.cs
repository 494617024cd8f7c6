using System.Text;
using Quorate.Model.Configuration;

namespace Quorate.Tests.Unit.Model;

public sealed class When_a_file_is_decoded
{
    [Theory]
    [InlineData("windows-1252", "windows-1252", "Büro €")]
    [InlineData("Cp1252", "windows-1252", "Büro €")]
    [InlineData("ISO-8859-15", "iso-8859-15", "Büro €")]
    [InlineData("KOI8-R", "koi8-r", "офис")]
    [InlineData("Shift_JIS", "shift_jis", "事務所")]
    [InlineData("UTF-16", "utf-16", "Büro")]
    [InlineData("UTF-8", "utf-16BE", "Büro")]
    [InlineData("UTF-32", "utf-32", "Büro")]
    [InlineData("windows-1252", "utf-8", "Büro €")]
    [InlineData("UTF-16", "utf-8", "office")]
    public void Names_and_line_numbers_survive_the_encoding_and_leading_blank_lines(string declared, string actual, string name)
    {
        Encoding encoding = CodePagesEncodingProvider.Instance.GetEncoding(actual) ?? Encoding.GetEncoding(actual);
        byte[] plain = encoding.GetBytes($"\r\n\r\n <?xml version='1.0' encoding='{declared}'?>\r\n<cluster name='{name}' nmae=''/>");

        foreach (byte[] bytes in new[] { plain, [.. encoding.Preamble, .. plain] })
        {
            Assert.Null(ConfigurationText.Decode(bytes, out string text));
            Assert.Equal(text, ConfigurationText.DecodeLeniently(bytes));
            Assert.StartsWith("<?xml", text, StringComparison.Ordinal);
            Assert.Equal(name, Conf.Read(text).Configuration?.ClusterName);
            Assert.Contains("Q1062@4", Conf.Read(text).Findings());
        }
    }

    [Fact]
    public void A_server_reads_invalid_bytes_and_warns_if_they_are_in_a_value()
    {
        byte[] bytes = Encoding.Latin1.GetBytes(Conf.WithRm("<!-- Büro -->\n<service name='Büro'/>"));

        Assert.Equal(["Q1064@9"], Conf.Read(ConfigurationText.DecodeLeniently(bytes)).Findings());
    }

    [Fact]
    public void An_unknown_encoding_is_reported_at_the_declaration() =>
        Assert.Equal(2, ConfigurationText.Decode([.. "\n<?xml version='1.0' encoding='none'?><cluster/>"u8], out _)?.Line);
}
