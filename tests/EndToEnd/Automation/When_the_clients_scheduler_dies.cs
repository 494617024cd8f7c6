using Quorate.Client;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Automation;

[Collection(SharedLabCollection.Name)]
[Trait("Run", "long")]
[Trait("Story", "three/kill-scheduler")]
public sealed class When_the_clients_scheduler_dies(SharedLab shared)
{
    [Fact]
    public async Task A_command_runs_once_and_the_event_stream_has_no_gap()
    {
        await shared.BeginStoryAsync();
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(3));
        using QuorateHttpClient client = new(shared.Lab.Schedulers);
        string position = await client.GetEventPositionAsync();
        await using IAsyncEnumerator<EventView> stream =
            client.FollowEventsAsync(new() { After = position }).GetAsyncEnumerator(timeout.Token);
        CommandOptions once = new() { RequestId = "restart-mail-once" };
        await client.SubmitAsync(new RestartService { RequestId = "restart-mail-once", Service = ServiceName.Parse("mail") });
        Assert.True(await stream.MoveNextAsync());
        List<EventView> received = [stream.Current];

        await shared.Lab.RunAsync("kill", "scheduler1");
        CommandResult restarted = await client.RestartAsync("mail", once);
        CommandResult moved = await client.RelocateAsync("mail", "n2");
        while ((received[^1].ToMessage() as CommandAnswered)?.RequestId != moved.RequestId && await stream.MoveNextAsync())
        {
            received.Add(stream.Current);
        }

        await shared.Lab.RunAsync("start", "scheduler1");

        Assert.Equal(["n1", "n2"], shared.Lab.StartsOf("mail").Select(start => start.Node));
        Assert.Equal(restarted.Operation, (await client.WaitForOperationAsync(restarted.RequestId)).Operation);
        IEnumerable<string> stored = (await client.GetEventsAsync(last: 999)).Select(entry => entry.Id);
        Assert.Equal(stored.SkipWhile(id => id != position).Skip(1).Take(received.Count), received.Select(entry => entry.Id));
    }
}
