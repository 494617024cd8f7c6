using Quorate.Model.Editing;

namespace Quorate.Tests.Unit.Editing;

public sealed class When_a_change_is_reverted
{
    private const string A = """<service name="a"/>""";
    private const string B = """<service name="b"/>""";
    private const string Ip = """<ip address="192.0.2.1"/>""";
    private const string One = """<script name="one"/>""";
    private const string Two = """<script name="two"/>""";

    [Theory]
    [InlineData("", A, A + B, B)]
    [InlineData(A, "", B, B + A)]
    [InlineData("", A, B, B)]
    [InlineData(A, """<service name="a" x="1"/>""", """<service name="a" x="1" y="2"/>""", """<service name="a" y="2"/>""")]
    [InlineData($"<s>{One}{Ip}</s>", $"<s>{Ip}</s>", $"<s>{Ip}{Two}</s>", $"<s>{One}{Ip}{Two}</s>")]
    [InlineData($"<s>{One}{Two}</s>", $"<s>{Two}{One}</s>", $"<s>{Two}{Ip}{One}</s>", $"<s>{One}{Ip}{Two}</s>")]
    [InlineData("", $"<resources>{One}</resources>", $"<resources>{One}{Two}</resources>", $"<resources>{Two}</resources>")]
    public void Later_changes_stay(string before, string after, string present, string expected)
    {
        EditResult result = ChangeReversal.Undo(Text(9, present), Text(1, before), Text(2, after));

        Assert.Null(result.Refusal);
        Assert.True(ConfigurationVersion.HaveSameContent(Text(9, expected), result.Text), result.Text);
        Assert.Contains("<!-- kept -->", result.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(A, """<service name="a" x="hunter2"/>""", """<service name="a" x="hunter3"/>""", "changed x of <service> \"a\" again")]
    [InlineData("", A, $"""<service name="a">{Ip}</service>""", "changed <service> \"a\"")]
    [InlineData(A, """<service name="a" x="1"/>""", B, "removed <service> \"a\"")]
    [InlineData(A, "", """<service name="a" x="1"/>""", "added <service> \"a\"")]
    public void A_conflict_is_named_without_its_values(string before, string after, string present, string conflict)
    {
        EditResult result = ChangeReversal.Undo(Text(9, present), Text(1, before), Text(2, after));

        Assert.Equal(($"a later version has {conflict}", Text(9, present)), (result.Refusal, result.Text));
    }

    private static string Text(int version, string services) =>
        $"""<cluster name="c" config_version="{version}"><rm><!-- kept -->{services}</rm></cluster>""";
}
