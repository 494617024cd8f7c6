namespace Quorate.Contracts;

/// <summary>Suggests corrections for a mistyped name.</summary>
public static class NameSuggestion
{
    private const int LengthMax = 255;
    private const int SuggestionsMax = 3;

    /// <summary>Returns <c> (did you mean X?)</c>, or an empty string if no known name is close.</summary>
    /// <remarks>A type prefix, as in <c>vm:guest</c>, is not compared.</remarks>
    public static string Hint(string typed, IEnumerable<string> known)
    {
        string wanted = Comparable(typed);
        int limit = Math.Clamp(wanted.Length / 3, 1, 3);
        IGrouping<int, string>? nearest = known.Where(name => name != typed)
            .GroupBy(name => wanted.Length > 1 && Comparable(name).StartsWith(wanted, StringComparison.Ordinal)
                ? Math.Min(limit, Comparable(name).Length - wanted.Length)
                : Distance(wanted, Comparable(name)))
            .MinBy(group => group.Key);
        return nearest is not null && nearest.Key <= limit
            ? $" (did you mean {string.Join(" or ", nearest.Order(StringComparer.Ordinal).Take(SuggestionsMax))}?)"
            : "";
    }

    private static string Comparable(string name) => new ServiceName(name[..Math.Min(name.Length, LengthMax)]).Name.ToLowerInvariant();

    /// <summary>The edit distance, in which swapping two adjacent characters is one edit.</summary>
    private static int Distance(string left, string right)
    {
        int[] older = [];
        int[] previous = [.. Enumerable.Range(0, right.Length + 1)];
        for (int row = 1; row <= left.Length; row++)
        {
            int[] current = new int[right.Length + 1];
            current[0] = row;
            for (int column = 1; column <= right.Length; column++)
            {
                bool isSwap = row > 1 && column > 1 && left[row - 1] == right[column - 2] && left[row - 2] == right[column - 1];
                int replaced = left[row - 1] == right[column - 1]
                    ? previous[column - 1]
                    : 1 + (isSwap ? older[column - 2] : previous[column - 1]);
                current[column] = Math.Min(replaced, 1 + Math.Min(previous[column], current[column - 1]));
            }

            (older, previous) = (previous, current);
        }

        return previous[^1];
    }
}
