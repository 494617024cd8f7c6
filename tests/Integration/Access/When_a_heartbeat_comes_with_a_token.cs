using System.Net;
using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;

namespace Quorate.Tests.Integration.Access;

[Trait("Level", "2")]
public sealed class When_a_heartbeat_comes_with_a_token(ApisUnderTokens apis) : IClassFixture<ApisUnderTokens>
{
    [Theory]
    [InlineData("a b witness", "a", "a", true)]
    [InlineData("a b witness", "a", "b", false)]
    [InlineData("a b witness", "a", "c", false)]
    [InlineData("a b witness", "witness", "a", false)]
    [InlineData("shared", "shared", "a", true)]
    [InlineData("a", "a", "b", true)]
    [InlineData("shared c", "shared", "a", true)]
    [InlineData("shared c", "shared", "c", false)]
    [InlineData("shared c", "c", "a", false)]
    public void Only_nodes_without_a_token_of_their_own_share_one(string names, string token, string node, bool isAccepted) =>
        Assert.Equal(isAccepted, MaySpeakFor(names, token, node, maySharedExist: true));

    [Fact]
    public void After_init_the_witness_cannot_speak_for_a_node_that_has_not_joined() =>
        Assert.False(MaySpeakFor("a b witness", "witness", "c", maySharedExist: false));

    [Theory]
    [InlineData("n1", false)]
    [InlineData("witness", true)]
    public async Task A_replica_refuses_the_token_of_another_machine(string name, bool isRefused)
    {
        string secret = AccessToken.NewSecret();
        await File.AppendAllLinesAsync(apis.TokensFile, [LineOf("n1", AccessToken.NewSecret()), LineOf(name, secret)]);
        using HttpClient http = new() { BaseAddress = apis.AddressOf("quorum") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", secret);
        NodeHeartbeat heartbeat = (NodeHeartbeat)NodeMessages.Of(typeof(NodeHeartbeat), "n1");

        using HttpResponseMessage response = await http.PostAsJsonAsync("/heartbeats", heartbeat with { ProvenEnded = [] });

        Assert.Equal(isRefused ? HttpStatusCode.Forbidden : HttpStatusCode.OK, response.StatusCode);
    }

    private static string LineOf(string name, string secret) => new AccessToken(ApiRole.Node, name, AccessToken.HashOf(secret)).Line;

    private static bool MaySpeakFor(string names, string token, string node, bool maySharedExist) => NodeTokens.MaySpeakFor(
        token, new(node), TokenTable.Parse(string.Join('\n', names.Split(' ').Select(name => LineOf(name, name))), "tokens"),
        new NodeName[] { new("a"), new("b"), new("c") }, maySharedExist);
}
