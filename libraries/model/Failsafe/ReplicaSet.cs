using System.Collections.Immutable;

namespace Quorate.Model.Failsafe;

/// <summary>A set of quorum replica IDs, compared by value. The default is the empty set, which has no majority (rule S15).</summary>
public readonly record struct ReplicaSet
{
    /// <summary>The largest set that a heartbeat may name.</summary>
    public const int CountMax = 32;

    private const int IdLengthMax = 128;

    private readonly string? _text;

    private ReplicaSet(string text) => _text = text.Length == 0 ? null : text;

    /// <summary>The IDs in ordinal order.</summary>
    public ImmutableArray<string> Ids => _text is null ? [] : [.. _text.Split(' ')];

    /// <summary>True for the set without members.</summary>
    public bool IsEmpty => _text is null;

    /// <summary>Builds a set from valid IDs; duplicates count once.</summary>
    public static ReplicaSet Of(params IEnumerable<string> ids) => new(string.Join(' ', ids.Distinct().Order(StringComparer.Ordinal)));

    /// <summary>Reads the result of <see cref="ToString"/>.</summary>
    public static ReplicaSet Parse(string text) => Of(text.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>True for 1 to 128 ASCII letters, digits, '-', '_' and '.'.</summary>
    public static bool IsId(string? id) => id is { Length: > 0 and <= IdLengthMax }
        && id.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');

    /// <summary>True when this set holds more than half of the members of <paramref name="whole"/>.</summary>
    public bool IsMajorityOf(ReplicaSet whole) => 2 * whole.Ids.Intersect(Ids).Count() > whole.Ids.Length;

    /// <summary>The IDs, separated by spaces.</summary>
    public override string ToString() => _text ?? "";
}
