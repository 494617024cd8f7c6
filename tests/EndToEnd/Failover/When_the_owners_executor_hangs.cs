using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Failover;

/// <summary>Source: DESIGN 3, S7: the guard outlives the executor and ends its services at the lease deadline.</summary>
[Trait("Rule", "S7")]
[Collection(SharedLabCollection.Name)]
[Trait("Run", "long")]
[Trait("Story", "three/pause-executor")]
public sealed class When_the_owners_executor_hangs(When_the_owners_executor_hangs.Story story)
    : IClassFixture<When_the_owners_executor_hangs.Story>
{
    public sealed class Story(SharedLab shared) : SharedStory(shared)
    {
        protected override async Task HappenAsync()
        {
            await Lab.RunAsync("pause", "n1");
            // On n2, or on n1 itself when its guard's new executor joins before the time of the lost one has passed.
            await Lab.WaitAsync("mail is started again", () => Task.FromResult(Lab.StartsOf("mail").Count > 0), StepTimeout);
            await Lab.WaitForServiceAsync("mail", Lab.StartsOf("mail")[0].Node, StepTimeout);
        }
    }

    [Fact]
    public void It_is_stopped_by_the_guard_before_it_is_started_again()
    {
        var events = story.Lab.WitnessedSince().Where(line => line.Name == "mail" && line.Event != "alive");

        // The executor that could have ordered this stop was stopped itself: the guard did it.
        Assert.Equal(["n1 stop", "start"], events.Take(2).Select(line => line.Event == "stop" ? $"{line.Node} stop" : line.Event));
    }

    [Fact]
    public void It_gives_no_sign_of_life_between_the_two()
    {
        var mail = story.Lab.WitnessedSince().Where(line => line.Name == "mail").ToList();
        var stop = mail.First(line => line.Event == "stop");
        var again = story.Lab.StartsOf("mail")[0];

        Assert.DoesNotContain(mail, line => line.Event == "alive" && line.Time > stop.Time && line.Time < again.Time);
    }

    [Fact]
    public async Task It_never_has_two_owners()
    {
        await story.Lab.AssertNeverTwoOwnersAsync();
    }
}
