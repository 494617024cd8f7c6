using System.Data.Common;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Takeovers;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S19")]
public sealed class When_a_voted_fence_is_stored
{
    private static readonly (string, string)[] Others = [("n1", "a"), ("n2", "b")];

    [Fact]
    public async Task Its_claim_ends_when_the_fencer_has_switched_the_node_on_without_the_database()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync();
        await replica.FormAsync();
        EndedIncarnations ends = replica.Services.GetRequiredService<EndedIncarnations>();
        CompletedFence proven = new(new("n3"), new("c"), "a vote", [Attempt("off"), Attempt("status")])
        {
            IsVoted = true, SwitchedOff = [new(0, 0, "pdu")],
        };

        ends.Add(proven);
        await replica.PassUntilHeardAsync<MembershipChanged>(membership => membership.Nodes[2].State == NodeState.Fenced, Others);
        Assert.Equal("running", await StateAsync(replica));
        ends.Add(proven with { Attempts = [.. proven.Attempts, Attempt("on")], SwitchedOff = null, AttemptsOfProof = 2 });
        await replica.PassUntilHeardAsync<FenceAttempted>(attempt => attempt.Action == "on", Others);

        Assert.Equal("done", await StateAsync(replica));
        Assert.Equal(["off", "on", "status"], replica.Heard<FenceAttempted>().Select(attempt => attempt.Action).Order());
    }

    private static async Task<string> StateAsync(QuorumReplica replica)
    {
        await using DbConnection connection = await replica.Database.OpenAsync(CancellationToken.None);
        return await connection.QuerySingleAsync<string>("SELECT state FROM quorum_fence");
    }

    private static FenceAttempted Attempt(string action) => new()
    {
        Node = new("n3"), Incarnation = new("c"), Round = 1, Method = "power", Device = "pdu", Agent = "fence_test", Action = action,
        Outcome = "done", Detail = "", At = DateTimeOffset.UnixEpoch, DurationMilliseconds = 1, Replica = "quorum1",
    };
}
