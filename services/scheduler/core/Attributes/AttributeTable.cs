using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Attributes;

/// <summary>A stored attribute. <paramref name="Incarnation"/> is set for one that lasts until reboot.</summary>
internal sealed record AttributeRow(NodeName? Node, string Name, string Value, Incarnation? Incarnation, long Generation);

/// <summary>The attributes of all nodes and of the cluster.</summary>
internal sealed record AttributeTable(long Version, ImmutableArray<AttributeRow> Rows)
{
    /// <summary>Further attributes of operators and agents are refused.</summary>
    public const int RowsMax = 2_000;

    private static readonly ImmutableArray<string> DecidingPrefixes =
    [
        AttributeNames.Sequence, AttributeNames.Score, AttributeNames.UpToDate, AttributeNames.Failed, AttributeNames.Banned,
        Amounts.AttributePrefix,
    ];

    public static AttributeTable Empty { get; } = new(0, []);

    /// <summary>The value that applies to a node; null if there is none.</summary>
    public string? ValueOf(NodeName node, string name, MembershipView membership) => Rows
        .Where(row => row.Name == name && row.Node == node && IsLive(row, membership))
        .MaxBy(row => row.Incarnation is not null)?.Value;

    /// <summary>The attributes that have not ended with their incarnation, by node and name.</summary>
    public ImmutableArray<NodeAttributeValue> Live(MembershipView membership) =>
    [
        .. from row in Rows
           where IsLive(row, membership)
           orderby row.Node?.Value, row.Name
           select new NodeAttributeValue { Node = row.Node, Name = row.Name, Value = row.Value, UntilReboot = row.Incarnation is not null },
    ];

    public AttributeSnapshot Snapshot(MembershipView membership) => new()
    {
        Version = Version,
        Generation = membership.Generation,
        Nodes = [.. membership.Nodes],
        Attributes = [.. Live(membership)],
    };

    /// <summary>Applies the new writes of a node. Returns this instance if there are none, or if the incarnation is not online.</summary>
    public AttributeTable Take(NodeName node, Incarnation incarnation, IReadOnlyList<AttributeWrite> writes, MembershipView membership)
    {
        long? stored = long.TryParse(ValueOf(node, AttributeNames.Sequence, membership), CultureInfo.InvariantCulture, out long number)
            ? number
            : null;
        AttributeWrite[] fresh = [.. writes.Where(write => write.Sequence > (stored ?? 0)).OrderBy(write => write.Sequence)];
        if (membership.OnlineIncarnation(node) != incarnation || (stored is not null && fresh.Length == 0))
        {
            return this;
        }

        string newest = (fresh.LastOrDefault()?.Sequence ?? 0).ToString(CultureInfo.InvariantCulture);
        NodeAttributeValue sequence = new() { Node = node, Name = AttributeNames.Sequence, Value = newest, UntilReboot = true };
        return With([.. fresh.Select(write => write.Change), sequence], membership);
    }

    /// <summary>Applies changes in order. A value until reboot is dropped unless its node is online.</summary>
    public AttributeTable With(IEnumerable<NodeAttributeValue> changes, MembershipView membership)
    {
        List<AttributeRow> rows = [.. Rows.Where(row => IsLive(row, membership))];
        foreach (NodeAttributeValue change in changes)
        {
            Incarnation? incarnation = change is { UntilReboot: true, Node: { } node } ? membership.OnlineIncarnation(node) : null;
            rows.RemoveAll(row => row.Name == change.Name && row.Node == change.Node && row.Incarnation is not null == change.UntilReboot);
            if (change.Value is { } value && (!change.UntilReboot || incarnation is not null)
                && (rows.Count < RowsMax || change.Name.StartsWith(AttributeNames.OwnPrefix)))
            {
                rows.Add(new(change.Node, change.Name, value, incarnation, membership.Generation));
            }
        }

        return new(Version + 1, [.. rows]);
    }

    /// <summary>True if a difference between the tables can change where a service runs.</summary>
    public bool PlacesLike(AttributeTable other, ClusterConfiguration configuration)
    {
        HashSet<string> read =
            [.. configuration.Services.SelectMany(service => (service.Where?.Names ?? []).Concat(service.MoveWhere?.Names ?? []))];
        return Deciding(read).SetEquals(other.Deciding(read));
    }

    private HashSet<(NodeName?, string, string, Incarnation?)> Deciding(HashSet<string> readByRules) =>
    [
        .. from row in Rows
           where readByRules.Contains(row.Name) || row.Value == AttributeNames.FoundPromoted
               || DecidingPrefixes.Any(prefix => row.Name.StartsWith(prefix, StringComparison.Ordinal))
           select (row.Node, row.Name, row.Name == AttributeNames.Sequence ? "" : row.Value, row.Incarnation),
    ];

    private static bool IsLive(AttributeRow row, MembershipView membership) =>
        row is not { Node: { } node, Incarnation: { } incarnation }
        || membership.Of(node, incarnation, row.Generation) != OwnerStanding.Ended;
}
