using Quorate.Cli.Arbiter;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_the_arbiter_is_shown
{
    [Fact]
    public void What_went_back_is_said_from_where_to_where_and_its_era_can_be_accepted()
    {
        ArbiterView view = new() { IsTrusted = false, Replicas = [Replica("quorum1", isTrusted: false, stored: 5), Replica("quorum2", isTrusted: true, stored: 5)] };

        string[] lines = [.. ArbiterText.Lines(view)];

        Assert.Contains("LOST COMMITTED DATA (#1130)", lines[0], StringComparison.Ordinal);
        Assert.StartsWith("  quorum1: database at era 1, sequence 5; expected at least era 1, sequence 99 (not trusted, reported at ", lines[1], StringComparison.Ordinal);
        Assert.Equal(1, ArbiterText.EraToAccept(view));
    }

    [Theory]
    [InlineData(false, "database at era 1, sequence 99, advanced since the loss; see #1130 in quorate events for the lost range (not trusted, ")]
    [InlineData(true, "database at era 1, sequence 99 (trusted, ")]
    public void One_that_has_counted_on_is_not_compared_with_itself(bool isTrusted, string expected)
    {
        ArbiterView view = new() { IsTrusted = isTrusted, Replicas = [Replica("quorum1", isTrusted, stored: 99)] };

        Assert.StartsWith($"  quorum1: {expected}", ArbiterText.Lines(view).Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_trusted_one_and_one_of_which_nothing_is_known_offer_nothing_to_accept()
    {
        Assert.Null(ArbiterText.EraToAccept(new ArbiterView { IsTrusted = true, Replicas = [Replica("quorum1", isTrusted: true, stored: 99)] }));
        Assert.Null(ArbiterText.EraToAccept(new ArbiterView { IsTrusted = null, Replicas = [] }));
    }

    private static ArbiterReplicaView Replica(string name, bool isTrusted, long stored) => new()
    {
        Replica = name,
        IsTrusted = isTrusted,
        Stored = Point(stored),
        Highest = Point(99),
        SeenAt = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero),
    };

    private static ArbiterPoint Point(long sequence) => new() { Era = 1, Sequence = sequence, Generation = 0 };
}
