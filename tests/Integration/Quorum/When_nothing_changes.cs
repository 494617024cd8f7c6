using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S21")]
public sealed class When_nothing_changes : IDisposable
{
    private const int FailsafeActive = 1180;

    private static readonly (string Node, string Incarnation)[] Nodes = [("n1", "a"), ("n2", "b"), ("n3", "c")];

    private readonly string _state = Directory.CreateTempSubdirectory("routine-").FullName;
    private string[] _set = [];

    public void Dispose() => Directory.Delete(_state, recursive: true);

    [Fact]
    public async Task Leases_are_renewed_without_a_write_and_without_the_signs_of_failsafe()
    {
        await using QuorumReplica replica = await StartAsync();
        foreach (string table in new[] { "quorum_lease", "quorum_state" })
        {
            await replica.ExecuteAsync($"CREATE TRIGGER no_{table} BEFORE UPDATE ON {table} BEGIN SELECT RAISE(ABORT, 'written'); END");
        }

        HeartbeatAnswer answer = await PassAsync(replica, rounds: 10);

        Assert.Equal((HeartbeatVerdict.Extended, true, 1000), (answer.Verdict, answer.IsRoutine, answer.TtlMilliseconds));
        Assert.Equal(0, (await replica.ScrapeAsync()).ValueOf("quorate_failsafe"));
        Assert.DoesNotContain(FailsafeActive, replica.Logged);
    }

    [Fact]
    public async Task A_heartbeat_with_other_terms_is_stored()
    {
        await using QuorumReplica replica = await StartAsync();

        HeartbeatAnswer answer = await PassAsync(replica, rounds: 1, heartbeat => heartbeat with { HandingOver = true });

        Assert.Equal(HeartbeatVerdict.Granted, answer.Verdict);
    }

    [Theory]
    [InlineData("UPDATE quorum_state SET renewal_requests = renewal_requests + 1")]
    [InlineData("UPDATE quorum_state SET is_maintenance = 1, maintenance_change = 1")]
    [InlineData("INSERT INTO quorum_replica_beat (replica, beat, beaten_at) SELECT 'old', 1, MAX(beaten_at) FROM quorum_replica_beat")]
    public async Task What_another_replica_has_written_ends_that(string statement)
    {
        await using QuorumReplica replica = await StartAsync();

        await replica.ExecuteAsync(statement);

        Assert.Equal(HeartbeatVerdict.Granted, (await PassAsync(replica, rounds: 1)).Verdict);
    }

    private async Task<QuorumReplica> StartAsync()
    {
        QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        await replica.FormAsync();
        _set = [Assert.IsType<string>((await replica.BeatAsync("n1", "a")).FailsafeReplica)];
        Assert.True((await PassAsync(replica, rounds: 12)).IsRoutine);
        return replica;
    }

    /// <summary>Returns the last response.</summary>
    private async Task<HeartbeatAnswer> PassAsync(QuorumReplica replica, int rounds, Func<NodeHeartbeat, NodeHeartbeat>? change = null)
    {
        List<HeartbeatAnswer> answers = [];
        for (int round = 0; round < rounds; round++)
        {
            await replica.PassAsync(200);
            foreach ((string node, string incarnation) in Nodes)
            {
                answers.Add(await replica.BeatAsync(
                    node, incarnation, beat => (change?.Invoke(beat) ?? beat) with { FailsafeReplicas = _set, IsRoutine = true }));
            }
        }

        return answers[^1];
    }
}
