using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Leases;
using Quorate.Quorum.Service.Failsafe;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S15")]
public sealed class When_a_replica_extends_leases : IDisposable
{
    private const int FailsafeActive = 1180;
    private const int FailsafeEnded = 1181;
    private const int TakeoverAwaitsReports = 1182;
    private const int StateUnusable = 1183;
    private const string Full = "CREATE TRIGGER is_full BEFORE UPDATE ON quorum_lease BEGIN SELECT RAISE(ABORT, 'disk full'); END";

    private static readonly (string, string)[] Others = [("n1", "a"), ("n2", "b")];

    private readonly string _state = Directory.CreateTempSubdirectory("failsafe-").FullName;

    public void Dispose() => Directory.Delete(_state, recursive: true);

    [Fact]
    public async Task A_failed_renewal_is_extended_logged_and_measured_until_the_database_works()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        string[] set = await JoinAsync(replica);

        await replica.ExecuteAsync(Full);
        HeartbeatAnswer during = await BeatAsync(replica, set);
        double gauge = (await replica.ScrapeAsync()).ValueOf("quorate_failsafe");
        await replica.ExecuteAsync("DROP TRIGGER is_full");
        await replica.PassAsync(1400, [.. Others, ("n3", "c")]);
        HeartbeatAnswer after = await BeatAsync(replica, set);

        Assert.Equal((HeartbeatVerdict.Extended, 1000, set[0]), (during.Verdict, during.TtlMilliseconds, during.FailsafeReplica));
        Assert.Equal(1, gauge);
        Assert.Equal(HeartbeatVerdict.Granted, after.Verdict);
        Assert.Equal([FailsafeActive, FailsafeEnded], replica.Logged.Where(id => id is FailsafeActive or FailsafeEnded));
    }

    [Fact]
    public async Task An_executor_of_an_older_release_is_not_sent_the_new_verdict()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        await JoinAsync(replica);

        await replica.ExecuteAsync(Full);

        await Assert.ThrowsAsync<HttpRequestException>(() => replica.BeatAsync("n1", "a"));
    }

    [Fact]
    public async Task Time_counts_as_fencing_only_once_the_unreported_replicas_are_no_majority()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        await JoinAsync(replica, "second", "third");

        await replica.PassUntilAsync(() => replica.Logged.Contains(TakeoverAwaitsReports), Others);
        Assert.DoesNotContain(replica.Heard<MembershipChanged>(), IsFenced);
        await replica.ExecuteAsync("INSERT INTO quorum_failsafe_report (subject, replica) VALUES ('lease n3 c', 'second')");

        await replica.PassUntilHeardAsync<MembershipChanged>(IsFenced, Others);
    }

    [Fact]
    public async Task An_operator_needs_no_reports()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        await JoinAsync(replica, "second", "third");
        await replica.PassUntilAsync(() => replica.Logged.Contains(TakeoverAwaitsReports), Others);

        await replica.Bus.TryPublishAsync(new AcknowledgeFence { RequestId = "r", Node = new("n3"), Incarnation = new("c") });

        await replica.PassUntilHeardAsync<MembershipChanged>(IsFenced, Others);
    }

    [Fact]
    public async Task A_replica_that_cannot_save_its_leases_discards_them_and_reports()
    {
        Directory.CreateDirectory(Path.Combine(_state, "failsafe-leases.json.new"));
        await File.WriteAllTextAsync(Path.Combine(_state, "failsafe-leases.json"), "[{damaged");
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        await JoinAsync(replica);

        await replica.PassUntilHeardAsync<MembershipChanged>(IsFenced, Others);

        Assert.Contains(StateUnusable, replica.Logged);
        Assert.Empty(await File.ReadAllTextAsync(Path.Combine(_state, "failsafe-leases.json")));
    }

    [Fact]
    public async Task The_database_rejects_time_fencing_of_an_extendable_lease_by_an_older_release()
    {
        const string Fence = "UPDATE quorum_lease SET state = 'fenced', reason = 'its guard has ended all it ran: 700 ms' WHERE node = ";
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);
        await JoinAsync(replica);

        await replica.ExecuteAsync(Fence + "'n1'");
        DbException rejected = await Assert.ThrowsAnyAsync<DbException>(() => replica.ExecuteAsync(Fence + "'n3'"));

        Assert.Contains("time_fencing_needs_an_upgraded_replica", rejected.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("two words")]
    [InlineData("nul\0")]
    [InlineData(null)]
    public async Task A_malformed_replica_id_is_refused(string? id)
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync(state: _state);

        HeartbeatAnswer answer = await BeatAsync(replica, [id!]); // JSON can hold null

        Assert.Equal(HeartbeatVerdict.Refused, answer.Verdict);
        Assert.Contains("failsafeReplicas", answer.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_that_restarts_without_a_database_extends_from_its_disk()
    {
        NodeHeartbeat heartbeat;
        await using (QuorumReplica first = await QuorumReplica.StartAsync(state: _state))
        {
            string[] set = await JoinAsync(first);
            string file = Path.Combine(_state, "failsafe-leases.json");
            await first.PassUntilAsync(
                () => File.Exists(file) && File.ReadAllText(file).Contains(set[0], StringComparison.Ordinal), [.. Others, ("n3", "c")]);
            heartbeat = first.Heartbeat("n3", "c") with { FailsafeReplicas = set };
        }

        HeartbeatAnswer? answer = await ReplicaWithoutDatabase.AskAsync(_state, heartbeat);

        Assert.Equal((HeartbeatVerdict.Extended, heartbeat.FailsafeReplicas[0]), (answer?.Verdict, answer?.FailsafeReplica));
    }

    [Fact]
    public async Task A_second_replica_on_the_same_state_directory_gets_no_id()
    {
        await using QuorumReplica first = await QuorumReplica.StartAsync(state: _state);

        await using QuorumReplica second = await QuorumReplica.StartAsync(state: _state);

        Assert.NotNull((await first.BeatAsync("n1", "a")).FailsafeReplica);
        Assert.Null((await second.BeatAsync("n1", "a")).FailsafeReplica);
        Assert.Contains(StateUnusable, second.Logged);
    }

    [Fact]
    public async Task A_long_lease_is_extended_before_a_restarted_executor_abandons_its_request()
    {
        await using QuorumReplica replica = await QuorumReplica.StartAsync();
        NodeHeartbeat restarted = replica.Heartbeat("n1", "a");
        TimeSpan ttl = TimeSpan.FromSeconds(60);

        Assert.True(FailsafeResponder.CommitWait(restarted, ttl) < LeaseState.None.Ttl / 2);
        Assert.Equal(TimeSpan.FromSeconds(12), FailsafeResponder.CommitWait(restarted with { NewestBusAnswer = 1 }, ttl));
    }

    private static bool IsFenced(MembershipChanged membership) => membership.Nodes[2].State == NodeState.Fenced;

    private static Task<HeartbeatAnswer> BeatAsync(QuorumReplica replica, string[] set) =>
        replica.BeatAsync("n3", "c", heartbeat => heartbeat with { FailsafeReplicas = set });

    /// <summary>Forms a quorum in which n3 has a confirmed set of this replica and the given ones.</summary>
    private static async Task<string[]> JoinAsync(QuorumReplica replica, params string[] others)
    {
        await replica.FormAsync();
        await replica.PassAsync(200, Others);
        string[] set = [Assert.IsType<string>((await replica.BeatAsync("n1", "a")).FailsafeReplica), .. others];
        Assert.Equal(set, (await BeatAsync(replica, set)).StoredFailsafeReplicas);
        await replica.PassAsync(400, Others);
        return set;
    }
}
