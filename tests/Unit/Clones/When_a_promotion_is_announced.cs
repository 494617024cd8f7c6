using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Clones;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_a_promotion_is_announced
{
    [Theory]
    [InlineData(null, " ", "a b")]
    [InlineData("a", "a", "b")]
    [InlineData("b", "b", "a")]
    public void The_instance_that_was_demoted_for_it_is_still_listed_as_promoted(string? demoted, string promoted, string unpromoted)
    {
        CloneChange change = new(Demote: demoted is null ? null : new NodeName(demoted), Promote: new("a"));

        var variables = change.Describe(View(NodeState.Online, InstanceStates.Started), "pg").Variables;

        Assert.Equal(("a", promoted, unpromoted), (variables["promote_uname"], variables["master_uname"], variables["slave_uname"]));
    }

    [Theory]
    [InlineData(NodeState.Lost, InstanceStates.Promoted, "")]
    [InlineData(NodeState.Fenced, InstanceStates.Promoted, "post-demote post-stop")]
    [InlineData(NodeState.Fenced, InstanceStates.Started, "post-stop")]
    public void The_end_of_a_lost_instance_is_announced_once_it_is_fenced(NodeState now, string state, string expected) => Assert.Equal(
        expected, string.Join(' ', CloneChange.OfLosses(View(NodeState.Online, state), View(now, null)).Select(notice => notice.Name)));

    /// <summary>The view of a, with the states of node b and of its instance.</summary>
    private static LocalAttributes View(NodeState node, string? instance) => LocalAttributes.Empty(new("a")).Take(new()
    {
        Version = 1,
        Generation = 1,
        Nodes = [Member("a", NodeState.Online), Member("b", node)],
        Attributes = [new() { Node = new("b"), Name = "#state.pg", Value = instance, UntilReboot = true }],
    }).WithState("pg", InstanceStates.Started);

    private static MemberNode Member(string name, NodeState state) =>
        new() { Name = new(name), Id = 0, State = state, Votes = 1, Since = default, Incarnation = new(name) };
}
