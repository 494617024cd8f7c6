using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Machine.Core.Reports;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Model;

public sealed class When_an_attribute_is_a_secret
{
    private const string Secret = "tZq7x";

    [Theory]
    [InlineData("<ocf agent='heartbeat:Dummy' name='app'/>", "")]
    [InlineData("<ocf ref='app'/>", "<ocf agent='heartbeat:Dummy' name='app'/>")]
    public void One_that_was_given_as_a_secret_is_in_no_change_output_or_report(string used, string shared)
    {
        string before = Text(used, shared);

        string after = ResourceEdits.Set(
            before, new(ServiceName.Parse("s"), []), "app", [new("dsn", Secret) { IsSecret = true }, new("port", "5432")]).Text;

        ResourceNode resource = Read(after).Services[0].Tree.Children[0];
        Assert.Empty(ClusterConfigurationReader.Read(after, ResourceTypeCatalog.BuiltIn).IneffectiveAttributes);
        Assert.Equal("dsn changed; port=\"5432\" was added", ConfigurationDelta.Between(Read(before), Read(after)).Of(resource).Reason);
        Assert.DoesNotContain(Secret, ConfigurationDelta.Between(Read(after), Read(before)).Of(resource).Reason, StringComparison.Ordinal);
        Assert.Equal([Secret], AgentOutput.SecretsOf(InvocationOf.Monitor(resource)!));
        Assert.DoesNotContain(Secret, new ReportMask([after], "").Configuration(after), StringComparison.Ordinal);
    }

    [Fact]
    public void Marking_it_restarts_nothing() => Assert.True(ConfigurationDelta.Between(
        Read(Text("<ocf agent='heartbeat:Dummy' name='app' dsn='a'/>")),
        Read(Text("<ocf agent='heartbeat:Dummy' name='app' dsn='a' __masked='dsn'/>"))).IsEmpty);

    [Theory]
    [InlineData("password='VALUE'", true)]
    [InlineData("erlang_cookie='VALUE'", true)]
    [InlineData("url='amqp://app:VALUE@mq/'", true)]
    [InlineData("dsn='VALUE' __masked='port dsn'", true)]
    [InlineData("password='x' port='VALUE'", false)]
    public void The_digest_for_readers_does_not_depend_on_it(string attributes, bool isSecret)
    {
        string text = Text($"<ocf agent='heartbeat:Dummy' name='app' {attributes}/>");

        ClusterConfiguration guess = Read(text.Replace("VALUE", "guess", StringComparison.Ordinal));

        Assert.Equal(isSecret, Read(text).PublicDigest == guess.PublicDigest);
        Assert.Equal(Read(text).PublicDigest, SecretGuesses.DigestWithoutSecrets(text));
    }

    [Fact]
    public void Without_any_readers_see_the_digest_of_the_text() => Assert.Equal(Read(Text("")).Digest, Read(Text("")).PublicDigest);

    private static ClusterConfiguration Read(string text) =>
        ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration!;

    private static string Text(string used, string shared = "") => $"""
        <cluster name="c" config_version="1">
          <totem token="4000"/><clusternodes><clusternode name="a" nodeid="1"/></clusternodes>
          <rm><resources>{shared}</resources><service name="s">{used}</service></rm>
        </cluster>
        """;
}
