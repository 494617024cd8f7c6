using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Quorum;

public sealed class When_replicas_with_quorumd_are_upgraded
{
    [Fact]
    public async Task The_votes_count_once_the_last_older_replica_has_stopped()
    {
        (string, string)[] nodes = [("n1", "a"), ("n2", "b")];
        await using QuorumReplica replica = await QuorumReplica.StartAsync(cluster: "<quorumd/>");
        long later = replica.Now.AddHours(1).ToUnixTimeMilliseconds();
        await replica.ExecuteAsync($"INSERT INTO quorum_replica_beat (replica, beat, beaten_at) VALUES ('old', 1, {later})");
        await replica.PassAsync(500);
        await replica.ExecuteAsync("UPDATE quorum_state SET membership = json_remove(membership, '$.tieBreakerVotes')");

        MembershipChanged mixed = await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.IsQuorate, nodes);
        await replica.ExecuteAsync("UPDATE quorum_replica_beat SET beaten_at = 0 WHERE replica = 'old'");
        MembershipChanged upgraded = await replica.PassUntilHeardAsync<MembershipChanged>(next => next.TieBreakerVotes > 0, nodes);

        Assert.Equal((2, 2), (mixed.Votes, mixed.VotesNeeded));
        Assert.Equal((4, 3), (upgraded.Votes, upgraded.VotesNeeded));
        Assert.False(replica.HasHeard<QuorumDissolved>());
    }
}
