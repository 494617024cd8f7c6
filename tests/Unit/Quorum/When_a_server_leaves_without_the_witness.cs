using System.Collections.Immutable;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Pair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S17")]
public sealed class When_a_server_leaves_without_the_witness
{
    private static readonly PairNames Names = new("a", "b");

    [Theory]
    [InlineData("a b w", "a", "b", true)]
    [InlineData("a b w", "b", "", true)]
    [InlineData("a b", "b", "a", true)]
    [InlineData("a b w", "a", "", false)]
    [InlineData("a", "a", "b", false)]
    public void It_hands_over_only_to_a_voter_with_every_commit(string voters, string leader, string standby, bool handsOver) =>
        Assert.Equal(handsOver, Departure.IsPossible(Reading(voters, leader, standby), Names));

    [Theory]
    [InlineData("a", "b", false)]
    [InlineData("b", "a", false)]
    [InlineData("b", "", true)]
    public void It_keeps_its_vote_until_it_can_no_longer_be_promoted(string leader, string standby, bool mayLeave) =>
        Assert.Equal(mayLeave, Departure.HasPeerTakenOver(Reading("a b w", leader, standby), Names));

    private static EtcdReading Reading(string voters, string leader, string standby) => new(
        [.. voters.Split(' ')], [],
        new(ImmutableSortedDictionary<string, StoredKey>.Empty.Add(PatroniKeys.LeaderKey, new(leader, 1))
            .Add(PatroniKeys.SyncKey, new($$"""{"leader":"{{leader}}","sync_standby":"{{standby}}"}""", 2))));
}
