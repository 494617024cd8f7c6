using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The lease rows of one node, the current one last. They lock together, which has the effect of the unique indexes.</summary>
internal sealed record NodeLeases(ImmutableArray<LeaseRow> Rows)
{
    public static NodeLeases None { get; } = new([]);

    public LeaseRow? Current => Rows.IsEmpty ? null : Rows[^1];

    public static string KeyOf(NodeName node) => "lease/" + node.Value;

    public LeaseRow? Find(Incarnation incarnation) => Rows.LastOrDefault(row => row.Incarnation == incarnation);

    public NodeLeases With(LeaseRow row) => new(Find(row.Incarnation) is { } known ? Rows.Replace(known, row) : Rows.Add(row));
}
