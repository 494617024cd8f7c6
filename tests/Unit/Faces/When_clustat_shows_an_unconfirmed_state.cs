using Quorate.Cli.Faces.Clustat;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Faces;

/// <summary>Source: docs/status.md.</summary>
public sealed class When_clustat_shows_an_unconfirmed_state
{
    [Theory]
    [InlineData(Freshness.Stale, "stale")]
    [InlineData(Freshness.Unknown, "unknown")]
    public void It_claims_no_quorum_member_or_service_state(Freshness freshness, string word)
    {
        ClusterView cluster = With(freshness);

        string output = TextAndXml(cluster);

        Assert.Contains($"status is {word}", output, StringComparison.Ordinal);
        Assert.Contains($"freshness=\"{word}\"", output, StringComparison.Ordinal);
        Assert.DoesNotMatch("Quorate|Online|Offline|started|quorate=\"1\"|state=", output);
        Assert.Equal(255, ClustatFace.ExitCodeOf(cluster, ClustatOptions.Read(["-s", "foo"])));
        Assert.Equal(1, ClustatFace.ExitCodeOf(cluster, ClustatOptions.Read(["-m", "node1"])));
    }

    [Fact]
    public void A_confirmation_restores_the_original_output() => Assert.Equal(TextAndXml(Shown.Cluster), TextAndXml(With(Freshness.Fresh)));

    private static ClusterView With(Freshness freshness) =>
        Shown.Cluster with { Freshness = freshness, Nodes = [.. Shown.Cluster.Nodes.Select(node => node with { Freshness = freshness })] };

    private static string TextAndXml(ClusterView cluster) => ClustatText.Page(cluster, ClustatOptions.Read([]), null, Shown.At, 80)
        + ClustatXml.Document(cluster, ClustatOptions.Read(["-x"]), null);
}
