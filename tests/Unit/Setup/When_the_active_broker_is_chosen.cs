using System.Collections.Immutable;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Pair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_the_active_broker_is_chosen
{
    private BrokerChoice _choice = new(new(ImmutableSortedDictionary<string, StoredKey>.Empty), ["a", "b", "c"]);
    private long _revision;

    /// <summary>In a step, "!" is a complaint, and "-" a server whose own broker is not ready.</summary>
    [Theory]
    [InlineData("a- b c", "b")]
    [InlineData("a b! c a b!", "a")]
    [InlineData("a b! c!", "c")]
    [InlineData("a b! c!- b!", "b")]
    [InlineData("a a!- c", "c")]
    [InlineData("a a!- b!- c!-", "a")]
    [InlineData("a b! b c!", "a")]
    [InlineData("a b! c! a!", "c")]
    public void It_changes_when_its_own_server_or_both_others_complain(string steps, string active)
    {
        foreach (string step in steps.Split(' '))
        {
            Commit(_choice.Decide(step[..1], step.Contains('!'), !step.Contains('-')));
        }

        Assert.Equal(active, _choice.Active);
    }

    [Fact]
    public void Of_two_claims_only_the_first_counts()
    {
        Array.ForEach([_choice.Decide("b", false, true), _choice.Decide("c", false, true)], Commit);

        Assert.Equal("b", _choice.Active);
        Assert.All(_choice.Servers, server => Assert.Null(_choice.Decide(server, false, true)));
    }

    [Fact]
    public void A_removed_server_is_replaced_without_complaints()
    {
        Commit(_choice.Activate("removed"));
        Commit(_choice.Decide("c", false, true));

        Assert.Equal("c", _choice.Active);
    }

    private void Commit(KeyChange? change)
    {
        if (change is { Values: [var (key, value)] } && change.Unchanged.All(each => _choice.Keys.RevisionOf(each.Key) == each.Revision))
        {
            _choice = _choice with { Keys = new(_choice.Keys.All.SetItem(key, new(value, ++_revision))) };
        }
    }
}
