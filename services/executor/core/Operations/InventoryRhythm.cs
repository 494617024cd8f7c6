using Quorate.Contracts.V1;

namespace Quorate.Executor.Core.Operations;

/// <summary>Decides whether the inventory that is due in each ttl is sent (rule S13). Times are milliseconds on the node's clock.</summary>
/// <param name="Sent">The last inventory that was sent.</param>
/// <param name="ChangedAt">When an inventory last had news.</param>
internal sealed record InventoryRhythm(NodeInventory? Sent = null, long ChangedAt = 0)
{
    /// <summary>Any inventory may be lost, so news is repeated in each ttl for this long.</summary>
    public const long RepeatMilliseconds = 20_000;

    /// <summary>The pause between inventories after that.</summary>
    public const long CalmMilliseconds = 30_000;

    /// <summary>False if the schedulers have been told the same for long enough, and recently.</summary>
    public bool IsDue(NodeInventory inventory) => Sent is null || HasNews(inventory)
        || Sent.Sequence - ChangedAt < RepeatMilliseconds || inventory.Sequence - Sent.Sequence >= CalmMilliseconds;

    /// <param name="inventory">As sent.</param>
    /// <param name="isUrgent">True if it is to be repeated whatever it contains.</param>
    public InventoryRhythm After(NodeInventory inventory, bool isUrgent) =>
        new(inventory, isUrgent || HasNews(inventory) ? inventory.Sequence : ChangedAt);

    /// <summary>True while a scheduler may act on the next inventory, as by repeating a stop that failed.</summary>
    public static bool IsUnsettled(TakenOperation taken) =>
        taken.Answer is not { Outcome: OperationOutcome.Succeeded } answer
        || (answer.IsRunning == true && taken.Order.Action == NodeAction.Probe);

    /// <summary>A fault always counts, so that schedulers that return from a long outage learn of it within a ttl.</summary>
    private bool HasNews(NodeInventory next) => Sent is not { } last
        || next.Runs is not null || next.Unmanaged is [_, ..] || next.Attributes?.Writes is [_, ..]
        || next.Services.Any(entry => entry is { IsPartial: true } or { FailedResource: not null } or { Degradation: not null })
        || (last.Generation, last.Attributes?.Version, last.Attributes?.Generation)
            != (next.Generation, next.Attributes?.Version, next.Attributes?.Generation)
        || !(last.Starts?.Prepared ?? []).SequenceEqual(next.Starts?.Prepared ?? [])
        || last.Services.Count != next.Services.Count || !last.Services.Zip(next.Services, AreEqual).All(isEqual => isEqual);

    private static bool AreEqual(InventoryEntry one, InventoryEntry other) =>
        (one.Facts ?? []).SequenceEqual(other.Facts ?? []) && (one.LeftStopped ?? []).SequenceEqual(other.LeftStopped ?? [])
        && one == other with { Facts = one.Facts, LeftStopped = one.LeftStopped };
}
