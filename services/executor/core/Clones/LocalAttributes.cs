using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Executor.Core.Clones;

/// <summary>A change that no snapshot has confirmed yet.</summary>
/// <param name="Change">The change.</param>
/// <param name="Sequence">0 until the executor has sent it.</param>
/// <param name="NotBefore">The CLOCK_BOOTTIME millisecond until which it is held back.</param>
internal sealed record PendingWrite(NodeAttributeValue Change, long Sequence, long NotBefore);

/// <summary>The attributes as one node sees them: the last snapshot, and over it the node's own unconfirmed changes.</summary>
/// <remarks>Agents read and write only this, so they read their own writes and never wait for the database.</remarks>
internal sealed record LocalAttributes(
    NodeName Node, Incarnation? Incarnation, AttributeSnapshot? Snapshot, ImmutableArray<PendingWrite> Pending, long Sequence)
{
    private const int PendingMax = 1_000;

    /// <summary>The online nodes, by name. This node alone before the first snapshot.</summary>
    public IEnumerable<NodeName> Online => Snapshot is null ? [Node]
        : Snapshot.Nodes.Where(node => node.State == NodeState.Online).Select(node => node.Name);

    /// <summary>All attributes that have a value.</summary>
    public IEnumerable<NodeAttributeValue> All => Pending.Select(write => write.Change).Concat(Snapshot?.Attributes ?? [])
        .DistinctBy(KeyOf).Where(attribute => attribute.Value is not null);

    /// <summary>True if nothing waits but what is held back.</summary>
    public bool IsConfirmed => Snapshot is not null && Pending.All(write => write is { Sequence: 0, NotBefore: > 0 });

    public long Version => Snapshot?.Version ?? 0;

    /// <summary>Null unless the node is online.</summary>
    public Incarnation? IncarnationOf(NodeName node) =>
        Snapshot?.Nodes.FirstOrDefault(member => member.Name == node && member.State == NodeState.Online)?.Incarnation;

    public static LocalAttributes Empty(NodeName node, Incarnation? incarnation = null) => new(node, incarnation, null, [], 0);

    /// <summary>Null for a missing or damaged file, which the next snapshot replaces.</summary>
    public static LocalAttributes? Parse(string? text)
    {
        try
        {
            return text is null ? null : JsonSerializer.Deserialize(text, AttributesJson.Default.LocalAttributes);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string Format() => JsonSerializer.Serialize(this, AttributesJson.Default.LocalAttributes);

    /// <summary>The value of one lifetime, or without <paramref name="untilReboot"/> the one that applies.</summary>
    public string? ValueOf(NodeName? node, string name, bool? untilReboot = null) => All
        .Where(attribute => attribute.Node == node && attribute.Name == name
            && attribute.UntilReboot == (untilReboot ?? attribute.UntilReboot))
        .MaxBy(attribute => attribute.UntilReboot)?.Value;

    /// <summary>Sets or deletes one of this node's attributes until reboot.</summary>
    public LocalAttributes WriteOwn(string name, string? value) =>
        Write(new() { Node = Node, Name = name, Value = value, UntilReboot = true });

    /// <summary>Adds a change, unless the attribute has that value. A held change is dropped if it is undone in time.</summary>
    public LocalAttributes Write(NodeAttributeValue change, long notBefore = 0)
    {
        if (ValueOf(change.Node, change.Name, change.UntilReboot) == change.Value)
        {
            return this;
        }

        string? stored = Snapshot?.Attributes.FirstOrDefault(attribute => KeyOf(attribute) == KeyOf(change))?.Value;
        PendingWrite? held =
            Pending.FirstOrDefault(write => write is { Sequence: 0, NotBefore: > 0 } && KeyOf(write.Change) == KeyOf(change));
        ImmutableArray<PendingWrite> others = Pending.RemoveAll(write => KeyOf(write.Change) == KeyOf(change));

        // Only a change of a confirmed value is held back, so the stored value is known while it waits.
        bool mayHold = notBefore > 0 && stored is not null && (held is not null || others.Length == Pending.Length);
        return held is not null && stored == change.Value ? this with { Pending = others }
            : others.Length >= PendingMax ? this
            : this with { Pending = others.Add(new(change, 0, mayHold ? held?.NotBefore ?? notBefore : 0)) };
    }

    /// <summary>Numbers the changes that are due, so that they are sent.</summary>
    public LocalAttributes Release(long now)
    {
        long sequence = Sequence;
        ImmutableArray<PendingWrite> pending =
            [.. Pending.Select(write => write.Sequence == 0 && write.NotBefore <= now ? write with { Sequence = ++sequence } : write)];
        return sequence == Sequence ? this : this with { Pending = pending, Sequence = sequence };
    }

    /// <summary>Takes a snapshot unless it is older, and forgets the changes that it confirms.</summary>
    public LocalAttributes Take(AttributeSnapshot snapshot)
    {
        if (Snapshot is not null && (snapshot.Version, snapshot.Generation).CompareTo((Snapshot.Version, Snapshot.Generation)) <= 0)
        {
            return this;
        }

        string? text = snapshot.Attributes
            .FirstOrDefault(attribute => attribute.Node == Node && attribute.Name == AttributeNames.Sequence)?.Value;
        long stored = long.TryParse(text, CultureInfo.InvariantCulture, out long number) ? number : 0;

        // The cluster is ahead only if this node has lost its file. Numbers that it has seen would be taken for duplicates.
        return stored > Sequence || Snapshot is null
            ? new(Node, Incarnation, snapshot, [.. Pending.Select(write => write with { Sequence = 0 })], Math.Max(stored, Sequence))
            : this with { Snapshot = snapshot, Pending = Pending.RemoveAll(write => write.Sequence > 0 && write.Sequence <= stored) };
    }

    public AttributeReport Report(bool asks) => new()
    {
        Version = asks ? null : Snapshot?.Version,
        Generation = Snapshot?.Generation ?? 0,
        Writes = [.. Pending.Where(write => write.Sequence > 0)
            .Select(write => new AttributeWrite { Sequence = write.Sequence, Change = write.Change })],
    };

    private static (NodeName?, string, bool) KeyOf(NodeAttributeValue attribute) => (attribute.Node, attribute.Name, attribute.UntilReboot);
}
