using System.Collections.Immutable;
using System.Globalization;

namespace Quorate.Model.Configuration;

/// <summary>The value of a node's <c>capacity</c> or a service's <c>uses</c>, such as <c>cpu=4 memory=8192</c>.</summary>
internal sealed class Amounts
{
    /// <summary>The word by which a guest takes <c>cpu</c> and <c>memory</c> from its definition.</summary>
    public const string Libvirt = "libvirt";

    /// <summary>Followed by a guest's name: the attribute of the cluster in which its agent reports those.</summary>
    public const string AttributePrefix = "uses-";

    /// <summary>The sum of all services of a configuration fits into a long.</summary>
    public const long ValueMax = 9_999_999_999_999;

    private Amounts(ImmutableArray<(string Name, long Value)> pairs, bool asksLibvirt) => (Pairs, AsksLibvirt) = (pairs, asksLibvirt);

    public ImmutableArray<(string Name, long Value)> Pairs { get; }

    public bool AsksLibvirt { get; }

    /// <summary>Null if the text is invalid.</summary>
    public static Amounts? Parse(string text)
    {
        string[] words = text.Split([' ', '\t', '\n', ','], StringSplitOptions.RemoveEmptyEntries);
        List<(string Name, long Value)> pairs = [];
        HashSet<string> names = [];
        foreach (string word in words.Where(word => word != Libvirt))
        {
            if (word.Split('=') is not [{ Length: > 0 } name, var digits] || !names.Add(name)
                || !long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out long value) || value > ValueMax)
            {
                return null;
            }

            pairs.Add((name, value));
        }

        return new([.. pairs], words.Contains(Libvirt));
    }

    /// <summary>Adds the reported amounts that are not configured.</summary>
    public Amounts With(string? reported) => new([.. Pairs.UnionBy(Parse(reported ?? "")?.Pairs ?? [], pair => pair.Name)], AsksLibvirt);
}
