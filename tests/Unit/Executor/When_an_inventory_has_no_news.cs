using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;

namespace Quorate.Tests.Unit.Executor;

[Trait("Rule", "S13")]
public sealed class When_an_inventory_has_no_news
{
    private static readonly InventoryEntry Web = new() { Service = new("service:web"), Epoch = 1, IsRunning = true, IsBusy = false };

    [Fact]
    public void It_is_repeated_in_each_ttl_at_first_and_then_every_30_s() =>
        Assert.Equal([0, 10, 20, 50, 80], SentAt(_ => Inventory(Web)));

    [Fact]
    public void A_change_is_sent_in_the_next_ttl_and_repeated() =>
        Assert.Equal([0, 10, 20, 40, 50, 60, 90], SentAt(second => Inventory(Web with { Epoch = second < 40 ? 1 : 2 })));

    [Fact]
    public void A_new_membership_is_a_change() =>
        Assert.Equal([0, 10, 20, 40, 50, 60, 90], SentAt(second => Inventory(Web) with { Generation = second < 40 ? 1 : 2 }));

    [Fact]
    public void A_fault_is_sent_in_every_ttl() => Assert.Equal(10, SentAt(_ => Inventory(Web with { Degradation = "no replica" })).Count);

    /// <summary>Its lists are new objects each time, as on a node.</summary>
    private static NodeInventory Inventory(InventoryEntry entry) => new()
    {
        Node = new("n1"), Incarnation = new("a"), Sequence = 0, Attributes = new() { Version = 1 },
        Services = [entry with { Facts = [new() { Resource = "ip:1", Name = "checked", Value = "1" }] }],
        Starts = new() { Session = 1, Prepared = [new() { Service = new("service:db"), Epoch = 2 }], Withdrawn = [], Taken = [] },
    };

    private static List<int> SentAt(Func<int, NodeInventory> inventoryAt)
    {
        (InventoryRhythm rhythm, List<int> seconds) = (new(), []);
        for (int second = 0; second < 100; second += 10)
        {
            NodeInventory inventory = inventoryAt(second) with { Sequence = second * 1000 };
            if (rhythm.IsDue(inventory))
            {
                rhythm = rhythm.After(inventory, isUrgent: false);
                seconds.Add(second);
            }
        }

        return seconds;
    }
}
