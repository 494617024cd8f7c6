using Quorate.Tests.Unit.Clones;

namespace Quorate.Tests.Unit.Scheduler;

/// <summary>Each node has room for one service. Source: docs/placement.md.</summary>
public sealed class When_a_service_has_no_priority
{
    [Theory]
    [InlineData("", "priority='1'", false)]
    [InlineData("", "priority='2'", true)]
    [InlineData("priority='1'", "", false)]
    [InlineData("priority='0'", "", false)]
    [InlineData("priority='0'", "priority='1'", true)]
    public void It_displaces_only_lower_priorities_than_1_and_is_never_displaced(string lost, string others, bool displaces)
    {
        foreach (string size in (string[])["uses='memory=20'", "exclusive='1'"])
        {
            ClonedCluster cluster = When_room_is_short.With(
                $"<service name='lost' {size} {lost}/><service name='x' {size} {others}/><service name='y' {size} {others}/>").Start();

            cluster.Lose(cluster["lost"]!);

            Assert.Equal((size, displaces), (size, cluster["lost"] is not null));
        }
    }

    [Fact]
    public void A_marked_service_gets_the_last_room_first()
    {
        ClonedCluster cluster = When_room_is_short.With(
            string.Concat("xyz".Select(name => $"<service name='{name}' uses='memory=20'/>"))
            + "<service name='marked' uses='memory=20' priority='1'/>").Start();

        Assert.NotNull(cluster["marked"]);
    }
}
