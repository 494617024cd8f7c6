using Quorate.Contracts;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>A partitioned node runs its services until its lease ends, and only then is it replaced.</summary>
[Trait("Rule", "S3")]
[Trait("Rule", "S7")]
[Collection(SharedLabCollection.Name)]
[Trait("Run", "long")]
[Trait("Story", "three/cut")]
public sealed class When_the_owner_is_cut_off(When_the_owner_is_cut_off.Story story) : IClassFixture<When_the_owner_is_cut_off.Story>
{
    public sealed class Story(SharedLab shared) : SharedStory(shared)
    {
        protected override async Task HappenAsync()
        {
            await Lab.RunAsync("cut", "n1");
            await Lab.WaitForServiceAsync("web", "n2", StepTimeout);
            await Lab.RunAsync("heal", "n1");
            await Lab.WaitForNodeAsync("n1", NodeState.Online, StepTimeout);
            await Lab.WaitForServiceAsync("web", "n1", StepTimeout);
        }
    }

    [Fact]
    public void It_is_replaced_and_takes_its_service_back()
    {
        Assert.Equal(["n2", "n1"], story.Lab.StartsOf("web").Select(start => start.Node));
    }

    [Fact]
    public async Task It_never_has_two_owners()
    {
        await story.Lab.AssertNeverTwoOwnersAsync();
    }
}
