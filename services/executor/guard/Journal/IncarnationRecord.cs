using System.Collections.Immutable;
using Quorate.Contracts;

namespace Quorate.Executor.Guard.Journal;

/// <summary>Who this node is: on disk before anyone is told.</summary>
internal sealed record IncarnationRecord
{
    /// <summary>How many ended incarnations are remembered.</summary>
    public const int EndedMax = 16;

    public required Incarnation Current { get; init; }

    /// <summary>Earlier incarnations, proven ended, the newest last.</summary>
    public required ImmutableArray<Incarnation> Ended { get; init; }

    /// <summary>Where it was written (<see cref="MachineIdentity"/>); null where that is not known.</summary>
    public string? Machine { get; init; }

    /// <summary>The next record. A disk copied from another machine says nothing about what has ended there (rule S5).</summary>
    public static IncarnationRecord After(IncarnationRecord? before, Incarnation next, string? machine)
    {
        bool isCopy = before?.Machine is { } origin && machine is not null && origin != machine;
        ImmutableArray<Incarnation> ended = before is null || isCopy ? [] : [.. before.Ended.Append(before.Current).TakeLast(EndedMax)];
        return new() { Current = next, Ended = ended, Machine = machine };
    }
}
