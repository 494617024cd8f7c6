using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Quorum;

public sealed class When_two_nodes_have_no_quorum_settings
{
    private const string Text = """
        <cluster name="test" config_version="1">
          <clusternodes><clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/></clusternodes>
        </cluster>
        """;

    [Fact]
    public async Task One_has_quorum_once_no_replica_of_0_5_0_remains_and_the_other_must_still_be_fenced()
    {
        (string, string)[] both = [("n1", "a"), ("n2", "b")];
        await using QuorumReplica replica = await QuorumReplica.StartAsync(text: Text);
        long later = replica.Now.AddHours(1).ToUnixTimeMilliseconds();
        await replica.ExecuteAsync($"INSERT INTO quorum_replica_beat (replica, beat, beaten_at) VALUES ('old', 1, {later})");
        await replica.PassAsync(500);

        MembershipChanged mixed = await replica.PassUntilHeardAsync<MembershipChanged>(next => next.IsQuorate, both);
        await replica.ExecuteAsync("UPDATE quorum_replica_beat SET beaten_at = 0 WHERE replica = 'old'");
        await replica.PassUntilHeardAsync<MembershipChanged>(next => next is { Votes: 2, VotesNeeded: 1 }, both);
        MembershipChanged alone =
            await replica.PassUntilHeardAsync<MembershipChanged>(next => next.Nodes[1].State == NodeState.Lost, both[..1]);

        Assert.Equal(2, mixed.VotesNeeded);
        Assert.True(alone.IsQuorate);
    }
}
