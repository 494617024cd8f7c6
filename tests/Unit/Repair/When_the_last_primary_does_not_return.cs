using System.Collections.Immutable;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_the_last_primary_does_not_return
{
    private const string Strict = """{"synchronous_mode": true, "synchronous_mode_strict": true}""";

    private static readonly DatabaseProbe Off = new(PostgresState.Down);

    private static readonly DatabaseProbe Standby = new(PostgresState.Detached)
    {
        IsManaged = true, IsAtEndOfLog = true, Timeline = 2, Position = 100, SystemIdentifier = "7",
    };

    private static readonly PatroniKeys Keys = new(ImmutableSortedDictionary<string, StoredKey>.Empty
        .Add("initialize", new("7", 1)).Add("config", new(Strict, 2)).Add("status", new("{}", 6))
        .Add("history", new("[[1, 10], [2, 100]]", 4)).Add("sync", new("""{"leader": "c", "sync_standby": null}""", 5)));

    [Theory]
    [InlineData(2, 99, "a")]
    [InlineData(2, 100, "a")]
    [InlineData(2, 101, "b")]
    [InlineData(1, 900, "a")]
    [InlineData(3, 50, "b")]
    public void The_later_timeline_succeeds_it_and_then_the_later_position(int timeline, long position, string successor) =>
        Assert.Equal(new("c", successor, null), Decide(Keys, Standby with { Timeline = timeline, Position = position }));

    [Fact]
    public void Nobody_succeeds_it_while_the_other_copy_is_unknown_or_can_advance()
    {
        DatabaseProbe[] doubtful =
        [
            Off, Standby with { IsAtEndOfLog = false }, Standby with { IsManaged = false }, Standby with { Timeline = null },
            Standby with { State = PostgresState.Streaming }, Standby with { State = PostgresState.Primary },
            Standby with { SystemIdentifier = "8" },
        ];

        Assert.All(doubtful, other => Assert.True(Decide(Keys, other) is { Successor: null, Obstacle: not null }));
    }

    [Theory]
    [InlineData("config", """{"synchronous_mode": true}""", 2)]
    [InlineData("config", """{"synchronous_mode_strict": true}""", 2)]
    [InlineData("config", """{"synchronous_mode": true, "synchronous_mode_strict": true, "pause": true}""", 2)]
    [InlineData("config", Strict, 9)]
    [InlineData("history", "[[1, 10], [2, 100], [3, 200]]", 4)]
    [InlineData("quorate_superseded/b", "c", 4)]
    public void Nobody_succeeds_it_if_the_keys_prove_nothing(string key, string value, long revision) =>
        Assert.True(Decide(new(Keys.All.SetItem(key, new(value, revision))), Standby) is { Successor: null, Obstacle: not null });

    [Theory]
    [InlineData("leader", "c")]
    [InlineData("sync", """{"leader": "c", "sync_standby": "B"}""")]
    [InlineData("sync", """{"leader": "a"}""")]
    [InlineData("sync", "{}")]
    public void An_election_that_Patroni_can_hold_is_left_to_it(string key, string value) =>
        Assert.Null(Decide(new(Keys.All.SetItem(key, new(value, 9))), Standby));

    [Fact]
    public void One_of_two_servers_proves_nothing() =>
        Assert.Null(Succession.Decide(Keys, new Dictionary<string, DatabaseProbe> { ["a"] = Standby, ["c"] = Off }));

    [Fact]
    public void The_claim_depends_on_the_keys_that_were_read_and_marks_the_last_primary()
    {
        KeyChange claim = new Succession("c", "a", null).Claim(Keys, "a");

        Assert.Equal([("config", 2L), ("leader", 0L), ("status", 6L), ("sync", 5L)], claim.Unchanged.Order());
        Assert.Contains(("leader", "a"), claim.Values);
        Assert.Contains((Succession.SupersededKey("c"), "a"), claim.Values);
    }

    [Fact]
    public void Its_data_is_replaced_even_if_it_streams_but_only_while_there_is_a_primary()
    {
        DatabaseProbe streaming = Standby with { State = PostgresState.Streaming, IsSynchronous = true };
        DatabaseProbe primary = Standby with { State = PostgresState.Primary, IsLeader = true };

        Assert.Equal(Remedy.Rebuild, EngineDiagnosis.OfDatabase(streaming, primary, 15, true, false, isSuperseded: true).First);
        Assert.Equal(Remedy.None, EngineDiagnosis.OfDatabase(Standby, null, 15, true, false, isSuperseded: true).First);
    }

    private static Succession? Decide(PatroniKeys keys, DatabaseProbe other) =>
        Succession.Decide(keys, new Dictionary<string, DatabaseProbe> { ["c"] = Off, ["b"] = other, ["a"] = Standby });
}
