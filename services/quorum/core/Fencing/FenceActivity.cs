using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>The nodes for which some replica may be running a fence agent. Starts, unfencing and device checks wait for these.</summary>
public sealed record FenceActivity
{
    /// <summary>The state before the first reading.</summary>
    public static FenceActivity None { get; } = new();

    /// <summary>The nodes with a claim that has not expired.</summary>
    public IEnumerable<NodeName> Nodes => Claims.Select(row => row.Node);

    internal ImmutableArray<FenceRow> Claims { get; private init; } = [];

    private ImmutableDictionary<Fact, TimeSpan> FirstSeen { get; init; } = ImmutableDictionary<Fact, TimeSpan>.Empty;

    /// <summary>True if a replica may be working on the row, which can be newer than the last reading.</summary>
    internal bool IsUnderWay(FenceRow row) => row.State == FenceState.Running && row.Patience > TimeSpan.Zero
        && (Nodes.Contains(row.Node) || !FirstSeen.ContainsKey(Fact.Fencing(row)));

    /// <summary>The state after reading the claimed rows at a monotonic instant. A claim whose step stands still expires.</summary>
    public FenceActivity Next(ImmutableArray<FenceRow> running, TimeSpan now)
    {
        ImmutableDictionary<Fact, TimeSpan> seen =
            running.Select(Fact.Fencing).ToImmutableDictionary(step => step, step => FirstSeen.GetValueOrDefault(step, now));
        return new()
        {
            FirstSeen = seen,
            Claims = [.. running.Where(row => now - seen[Fact.Fencing(row)] < row.Patience)],
        };
    }
}
