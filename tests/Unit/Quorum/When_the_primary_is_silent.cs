using System.Collections.Immutable;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S16")]
public sealed class When_the_primary_is_silent
{
    private const string Sync = """{"leader":"alpha","sync_standby":"beta,gamma"}""";

    private static readonly ImmutableSortedDictionary<string, StoredKey> Healthy = new Dictionary<string, StoredKey>
    {
        ["config"] = new("""{"ttl":20,"synchronous_mode":true}""", 2),
        ["leader"] = new("alpha", 3),
        ["sync"] = new(Sync, 9),
        ["members/alpha"] = new("""{"conn_url":"postgres://Alpha:5442/postgres","role":"master"}""", 5),
        ["members/beta"] = new("""{"conn_url":"postgres://beta:5442/postgres"}""", 6),
        ["members/gamma"] = new("""{"conn_url":"postgres://gamma:5442/postgres"}""", 7),
    }.ToImmutableSortedDictionary();

    [Fact]
    public void The_release_compares_what_it_read_and_keeps_the_value_of_the_sync_key()
    {
        (LeaderRelease? release, _) = LeaderRelease.Decide(new(Healthy), "alpha:5442", servers: 3);

        Assert.Equal(Sync, release?.Sync);
        Assert.Equal(
            ["config 2", "leader 3", "quorate_released 0", "sync 9"], release?.Unchanged.Select(pair => $"{pair.Key} {pair.Value}"));
    }

    [Theory]
    [InlineData("config", """{"synchronous_mode":true,"pause":true}""", "paused")]
    [InlineData("config", """{"synchronous_mode":false}""", "synchronous_mode")]
    [InlineData("config", """{"synchronous_mode":"quorum"}""", "synchronous_mode")]
    [InlineData("config", "[", "synchronous_mode")]
    [InlineData("sync", """{"leader":"alpha","sync_standby":"beta"}""", "not every standby")]
    [InlineData("sync", """{"leader":"alpha","sync_standby":null}""", "not every standby")]
    [InlineData("sync", """{"leader":"beta","sync_standby":"alpha,gamma"}""", "not every standby")]
    [InlineData("members/delta", "{}", "not every standby")]
    [InlineData("quorate_released", "{}", "less than 10 s ago")]
    public void An_obstacle_is_named(string key, string value, string expected)
    {
        (LeaderRelease? release, string? obstacle) = LeaderRelease.Decide(new(Healthy.SetItem(key, new(value, 20))), "alpha:5442", 3);

        Assert.Null(release);
        Assert.Contains(expected, obstacle, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_whose_member_key_has_expired_must_be_synchronous_too()
    {
        PatroniKeys keys = new(Healthy.Remove("members/gamma").SetItem("sync", new("""{"leader":"alpha","sync_standby":"beta"}""", 20)));

        Assert.Null(LeaderRelease.Decide(keys, "alpha:5442", servers: 3).Release);
        Assert.NotNull(LeaderRelease.Decide(keys, "alpha:5442", servers: 2).Release);
    }

    [Theory]
    [InlineData("beta:5442")]
    [InlineData("alpha:5432")]
    public void The_key_of_another_server_is_left_alone(string silent) =>
        Assert.Equal((null, null), LeaderRelease.Decide(new(Healthy), silent, 3));

    [Fact]
    public void A_short_lease_does_not_shorten_the_wait() => Assert.False(
        LeaderRelease.IsDue(new("a:1", 1_000), [new("q2", [], new("a:1", 1_000))], QuorumTiming.For(TimeSpan.FromSeconds(1))));

    [Theory]
    [InlineData(1_200, "alpha:5442", 1_200, true)]
    [InlineData(1_199, "alpha:5442", 5_000, false)]
    [InlineData(5_000, "alpha:5442", 1_199, false)]
    [InlineData(5_000, "beta:5442", 5_000, false)]
    public void Two_replicas_must_miss_the_same_server_for_two_heartbeats(int own, string other, int others, bool isDue) => Assert.Equal(
        isDue,
        LeaderRelease.IsDue(new("alpha:5442", own), [new("q2", [], new(other, others))], QuorumTiming.For(TimeSpan.FromSeconds(3))));
}
