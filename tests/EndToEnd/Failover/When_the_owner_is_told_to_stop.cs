using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>Source: docs/lease.md. As when its machine is shut down: what it runs moves, and then it leaves.</summary>
[Collection(SharedLabCollection.Name)]
public sealed class When_the_owner_is_told_to_stop(When_the_owner_is_told_to_stop.Story story)
    : IClassFixture<When_the_owner_is_told_to_stop.Story>
{
    public sealed class Story(SharedLab shared) : SharedStory(shared)
    {
        public IReadOnlyList<TransitionView> History { get; private set; } = [];

        protected override async Task HappenAsync()
        {
            await Lab.RunAsync("stop", "n1");
            await Lab.WaitForServiceAsync("mail", "n2", StepTimeout);
            History = await Lab.HistoryAsync("mail") ?? [];
            await Lab.RunAsync("start", "n1");
        }
    }

    /// <summary>A node that was only gone would have left it without an owner first.</summary>
    [Fact]
    public void Its_services_are_moved_before_it_leaves()
    {
        Assert.Contains(story.History, transition => transition.To == ServiceState.Stopping
            && transition.Reason.Contains("n1 is shutting down; moving to n2", StringComparison.Ordinal));
        Assert.Equal("n2", story.Lab.StartsOf("mail")[0].Node);
    }

    [Fact]
    public async Task It_never_has_two_owners()
    {
        await story.Lab.AssertNeverTwoOwnersAsync();
    }
}
