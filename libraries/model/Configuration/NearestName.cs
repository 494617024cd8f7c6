namespace Quorate.Model.Configuration;

/// <summary>Suggests the known name that an unknown one most resembles.</summary>
internal static class NearestName
{
    /// <summary>Only this many characters are compared, which bounds the work for each name.</summary>
    private const int ComparedMax = 48;

    /// <summary>Returns a clause to append to a message; empty if no name is known.</summary>
    public static string Hint(string unknown, IEnumerable<string> known)
    {
        string written = Comparable(unknown);
        return known.Order(StringComparer.Ordinal).MinBy(name => Difference(written, Comparable(name))) is { } nearest
            ? $"; the nearest known name is \"{nearest}\""
            : "";
    }

    private static string Comparable(string name) => name[..Math.Min(name.Length, ComparedMax)].ToLowerInvariant();

    /// <summary>The share of characters outside the longest common subsequence. Unlike an edit count, it favours no short name.</summary>
    private static double Difference(string left, string right)
    {
        Span<int> common = stackalloc int[ComparedMax + 1];
        foreach (char letter in left)
        {
            int diagonal = 0;
            for (int index = 1; index <= right.Length; index++)
            {
                int length = letter == right[index - 1] ? diagonal + 1 : Math.Max(common[index], common[index - 1]);
                diagonal = common[index];
                common[index] = length;
            }
        }

        return 1 - (2.0 * common[right.Length] / (left.Length + right.Length));
    }
}
