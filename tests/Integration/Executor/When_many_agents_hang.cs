using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;

namespace Quorate.Tests.Integration.Executor;

[Trait("Level", "2")]
public sealed class When_many_agents_hang
{
    [Theory]
    [InlineData(NodeAction.Start, 16)]
    [InlineData(NodeAction.Start, 40)]
    [InlineData(NodeAction.Stop, 40)]
    public async Task Another_service_stops_and_starts_meanwhile(NodeAction action, int count)
    {
        await using ExecutingNode node = new();
        string hung = Directory.CreateDirectory(Path.Combine(node.Root, "hung")).FullName;
        node.Agent("hangs", $"[ $1 = monitor ] && exit 7; : >{hung}/$$; exec sleep 600");
        await node.StartAsync();
        string digest = node.ConfigureServices(
            $"<service name='web'><ocf agent='quorate:Witness' name='w' directory='{node.Root}'/></service>"
            + string.Concat(Enumerable.Range(0, count).Select(n =>
                $"<service name='h{n}'><ocf agent='test:hangs' name='h{n}'>"
                + "<action name='start' timeout='600'/><action name='stop' timeout='600'/></ocf></service>")));
        await node.OrderAsync(NodeAction.Start, 1, digest);
        await Task.WhenAll(Enumerable.Range(0, count).Select(n => node.SendOrderAsync(new($"service:h{n}"), action, 1, digest)));
        await node.UntilAsync(() => Directory.GetFiles(hung).Length == count, "all agents hang");

        await node.OrderAsync(NodeAction.Stop, 2, digest);
        await node.OrderAsync(NodeAction.Start, 3, digest);

        Assert.Equal(
            Enumerable.Repeat((new ServiceName("service:web"), OperationOutcome.Succeeded), 3),
            node.Answers.Select(answer => (answer.Service, answer.Outcome)));
    }

    [Fact]
    public async Task Slow_work_frees_its_slot_only_while_slow_slots_are_left()
    {
        SlotPool limit = new(2), slow = new(1);
        using SemaphoreSlim begun = new(0);
        TaskCompletionSource end = new();

        Task[] all = [.. Enumerable.Range(0, 5).Select(_ => OperationSlots.RunAsync(limit, slow, Hang, 0, BootClock.Kernel, default))];
        await Task.WhenAll(begun.WaitAsync(), begun.WaitAsync(), begun.WaitAsync()).WaitAsync(ExecutingNode.Patience);
        (int, int, int) whileHung = (limit.Free, slow.Free, begun.CurrentCount);
        end.SetResult();
        await Task.WhenAll(all);

        Assert.Equal((0, 0, 0), whileHung);
        Assert.Equal((2, 1, 2), (limit.Free, slow.Free, begun.CurrentCount));

        Task Hang()
        {
            begun.Release();
            return end.Task;
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(129)]
    public void A_limit_out_of_range_is_refused(int starts)
    {
        SettingsException refusal = Assert.Throws<SettingsException>(() => ConcurrencyLimits.Of(new() { ConcurrentStarts = starts }));

        Assert.Equal("Quorate:ConcurrentStarts must be 1 to 128", refusal.Message);
    }
}
