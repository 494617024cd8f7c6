using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Timing;

namespace Quorate.Tests.Integration.Executor;

public sealed class When_operations_wait_for_a_slot
{
    [Fact]
    public void A_free_slot_is_taken_at_once_whatever_the_priority() =>
        Assert.True(new SlotPool(1).TakeAsync(priority: 100, CancellationToken.None).IsCompletedSuccessfully);

    [Fact]
    public async Task The_probe_that_an_operation_waits_for_goes_first()
    {
        (SlotPool slots, object owner) = (new(1), new());
        await slots.TakeAsync(priority: 0, CancellationToken.None);
        Task earlier = slots.TakeAsync(priority: 0, CancellationToken.None, new object());
        Task advanced = slots.TakeAsync(priority: 0, CancellationToken.None, owner);

        slots.Advance(owner);
        slots.Release();

        Assert.Same(advanced, await Task.WhenAny(earlier, advanced).WaitAsync(ExecutingNode.Patience));
    }

    [Fact]
    public async Task The_lowest_number_goes_first_and_equals_keep_their_order()
    {
        SlotPool slots = new(1);
        await slots.TakeAsync(priority: 0, CancellationToken.None);
        List<string> order = [];
        (string Name, int Priority)[] waiters = [("a", 50), ("b", 1), ("c", 50), ("d", 0), ("e", 1)];
        Task[] all = [.. waiters.Select(waiter =>
            OperationSlots.RunAsync(slots, null, () => Note(waiter.Name), waiter.Priority, BootClock.Kernel, CancellationToken.None))];

        slots.Release();
        await Task.WhenAll(all).WaitAsync(ExecutingNode.Patience);

        Assert.Equal(["d", "b", "e", "a", "c"], order);
        Assert.Equal(1, slots.Free);

        Task Note(string name)
        {
            order.Add(name);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_cancelled_waiter_gets_no_slot()
    {
        SlotPool slots = new(1);
        await slots.TakeAsync(priority: 0, CancellationToken.None);
        using CancellationTokenSource leaving = new();
        Task first = slots.TakeAsync(priority: 1, leaving.Token);
        Task second = slots.TakeAsync(priority: 2, CancellationToken.None);

        await leaving.CancelAsync();
        slots.Release();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await second.WaitAsync(ExecutingNode.Patience);
        Assert.Equal(0, slots.Free);
    }
}
