using System.Collections.Immutable;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S6")]
public sealed class When_a_fence_could_do_harm
{
    private static readonly FenceCase Harmless = new(new("b"));

    [Fact]
    public void Each_obstacle_makes_it_wait_unless_it_is_forced()
    {
        FenceCase[] harmful =
        [
            Harmless with { IsMaintenance = true }, Harmless with { OtherServer = new("c") }, Harmless with { DatabaseLoss = "c is down" },
            Harmless with { CostsQuorum = true }, Harmless with { Handicap = "a has no carrier" },
        ];

        Assert.All(harmful, fence => Assert.NotNull(FencePolicy.FindObstacle(fence)));
        Assert.All(harmful, fence => Assert.Null(FencePolicy.FindObstacle(fence with { IsForced = true })));
        Assert.Null(FencePolicy.FindObstacle(Harmless with { IsMaintenance = true, IsOrdered = true }));
    }

    [Fact]
    public void A_server_that_is_being_fenced_sends_no_command_even_if_forced() =>
        Assert.NotNull(FencePolicy.FindObstacle(Harmless with { IsForced = true, FencedSender = new("a") }));

    [Theory]
    [InlineData("a b c", "", "a", "b,c", null)]
    [InlineData("a b c", "", "b", "a,c", null)]
    [InlineData("a b c", "", "a", "", null)]
    [InlineData("a b c", "c", "a", "b,c", "etcd does not respond on c")]
    [InlineData("a b c", "", "a", "b", "the primary would have no synchronous standby")]
    [InlineData("a b c", "", "b", "", "no other server has every commit")]
    [InlineData("a b", "", "a", "b", "etcd needs its vote")]
    [InlineData("a b w", "", "b", "a", null)]
    [InlineData("a b w", "w", "a", "b", "etcd does not respond on w")]
    [InlineData("a b w", "", "b", "", "no other server has every commit")]
    public void The_database_must_continue_without_the_target(string voters, string silent, string leader, string standbys, string? loss)
    {
        Dictionary<string, string> keys = voters.Split(' ').Except(["w"]).ToDictionary(name => PatroniKeys.MemberPrefix + name, _ => "{}");
        keys[PatroniKeys.SyncKey] = $$"""{"leader":"{{leader}}","sync_standby":"{{standbys}}"}""";
        keys[PatroniKeys.ConfigKey] =
            $$"""{"synchronous_mode":true,"synchronous_mode_strict":"{{!voters.EndsWith('w')}}","synchronous_node_count":2}""";
        ServerFacts facts = new(
            new(keys.ToImmutableSortedDictionary(key => key.Key, key => new StoredKey(key.Value, 1))), [.. voters.Split(' ')],
            [.. silent.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(loss, facts.FindLossWithout("b", isPair: false));
    }

    [Theory]
    [InlineData("0", false)]
    [InlineData("1", true)]
    public void A_message_on_an_SBD_disk_counts_only_on_the_operators_word_and_is_never_read_back(string trust, bool counts)
    {
        FenceMetadata metadata = new() { IsDeclared = true, Name = "fence_sbd", Actions = ["off", "on", "reboot", "status"] };
        FenceDevice device = FenceClassifier.Classify(
            new("disk", "fence_sbd", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty.Add("trust_sbd", trust)), metadata);
        ImmutableArray<FenceMethod> methods = [new("1", [device])];

        FenceStep afterOff = FenceProcedure.Next(methods, [new(0, 0, FenceAction.Off, FenceOutcome.Done, "")], [], hasEnded: false);
        PeerFencing pair = PeerFencing.Of(methods, [], isPeerFirst: false, TimeSpan.Zero);

        Assert.IsType(counts ? typeof(FenceStep.Conclude) : typeof(FenceStep.GiveUp), afterOff);
        Assert.Equal(counts, pair.Delay is not null);
        Assert.Empty(pair.Queryable);
        Assert.Empty(device.Options);
    }
}
