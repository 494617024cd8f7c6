using System.Collections.Immutable;

namespace Quorate.Rmtab.Core.Tables;

/// <summary>Which clients have mounted which directories, and how often. A value: two tables with the same clients and counts are equal.</summary>
/// <remarks>Source: rgmanager.md 7.2. A sorted array, since every use of a table goes through all of it, in order.</remarks>
public sealed class ClientTable : IEquatable<ClientTable>
{
    /// <summary>Of clients in any order. Of several counts for one client the largest one stays, as in the original.</summary>
    /// <exception cref="ArgumentException">A client or a count that no table can hold; <see cref="TableText.Parse"/> reports such ones apart.</exception>
    public ClientTable(IEnumerable<KeyValuePair<ClientKey, uint>> counts)
        : this(Sorted([.. counts]))
    {
        foreach ((ClientKey client, uint count) in Counts)
        {
            if ((count == 0 ? "the mount count is zero" : ClientRule.Breach(client.Host, client.Path)) is { } breach)
            {
                throw new ArgumentException($"'{client.Host}:{client.Path}' cannot be in a table: {breach}", nameof(counts));
            }
        }
    }

    private ClientTable(ImmutableArray<KeyValuePair<ClientKey, uint>> sorted) => Counts = sorted;

    /// <summary>No clients.</summary>
    public static ClientTable Empty { get; } = new(ImmutableArray<KeyValuePair<ClientKey, uint>>.Empty);

    /// <summary>For each client of a directory how many mounts are counted, at least 1; by host, then path, in the order of their bytes.</summary>
    public ImmutableArray<KeyValuePair<ClientKey, uint>> Counts { get; }

    /// <summary>All clients of both; of two counts the larger one.</summary>
    public ClientTable Merge(ClientTable other)
    {
        var merged = ImmutableArray.CreateBuilder<KeyValuePair<ClientKey, uint>>(Math.Max(Counts.Length, other.Counts.Length));
        foreach ((ClientKey client, uint here, uint there) in Pairs(this, other))
        {
            merged.Add(new(client, Math.Max(here, there)));
        }

        return new(merged.DrainToImmutable());
    }

    /// <summary>The clients of some directories and of what is below them. <c>/a/b</c> is below <c>/a</c>, <c>/ab</c> is not; all is below <c>/</c>.</summary>
    /// <param name="directories">Absolute paths, as the operating system has them; trailing slashes do not matter.</param>
    /// <remarks>The original kept only those of the mount point itself, and forgot exports of directories in it.</remarks>
    public ClientTable Below(params ImmutableArray<string> directories) => Where(directories, isBelow: true);

    /// <summary>The clients that <see cref="Below"/> leaves out.</summary>
    public ClientTable Without(params ImmutableArray<string> directories) => Where(directories, isBelow: false);

    /// <summary>Who came, who went, and whose count changed, in the order of the table.</summary>
    public ImmutableArray<ClientChange> DifferenceTo(ClientTable newer) =>
        [.. Pairs(this, newer).Where(static pair => pair.Before != pair.After)];

    /// <inheritdoc/>
    public bool Equals(ClientTable? other) => other is not null && Counts.Length == other.Counts.Length && DifferenceTo(other).IsEmpty;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ClientTable);

    /// <inheritdoc/>
    public override int GetHashCode() => Counts is [.., var last] ? (Counts.Length, last.Key).GetHashCode() : 0;

    /// <summary>How many there are, for a debugger or a failed test.</summary>
    public override string ToString() => Counts.Length <= 10 ? TableText.Format(this) : $"{Counts.Length} clients";

    /// <summary>Of clients that the reader has found good.</summary>
    internal static ClientTable OfGood(ImmutableArray<KeyValuePair<ClientKey, uint>> counts) => new(Sorted(counts));

    private ClientTable Where(ImmutableArray<string> paths, bool isBelow)
    {
        ImmutableArray<string> directories = [.. paths.Select(TablePath.From)];
        ImmutableArray<KeyValuePair<ClientKey, uint>> kept = Counts.RemoveAll(entry => IsAtOrBelow(entry.Key.Path, directories) != isBelow);
        return kept.Length == Counts.Length ? this : new(kept);
    }

    private static bool IsAtOrBelow(string path, ImmutableArray<string> directories)
    {
        foreach (string directory in directories)
        {
            if (TablePath.IsAtOrBelow(path, directory))
            {
                return true;
            }
        }

        return false;
    }

    private static ImmutableArray<KeyValuePair<ClientKey, uint>> Sorted(ImmutableArray<KeyValuePair<ClientKey, uint>> counts)
    {
        // What we wrote is sorted; what rpc.mountd appended since is not.
        if (IsSorted(counts))
        {
            return counts;
        }

        var unique = ImmutableArray.CreateBuilder<KeyValuePair<ClientKey, uint>>(counts.Length);
        foreach (KeyValuePair<ClientKey, uint> entry in counts.Sort(static (left, right) => Order(left.Key, right.Key)))
        {
            if (unique.Count > 0 && unique[^1].Key == entry.Key)
            {
                unique[^1] = new(entry.Key, Math.Max(unique[^1].Value, entry.Value));
            }
            else
            {
                unique.Add(entry);
            }
        }

        return unique.DrainToImmutable();
    }

    private static bool IsSorted(ImmutableArray<KeyValuePair<ClientKey, uint>> counts)
    {
        for (int next = 1; next < counts.Length; next++)
        {
            if (Order(counts[next - 1].Key, counts[next].Key) >= 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Goes through two tables side by side; a client that one of them lacks counts 0 there.</summary>
    private static IEnumerable<ClientChange> Pairs(ClientTable older, ClientTable newer)
    {
        (int left, int right) = (0, 0);
        while (left < older.Counts.Length || right < newer.Counts.Length)
        {
            int order = left == older.Counts.Length ? 1
                : right == newer.Counts.Length ? -1
                : Order(older.Counts[left].Key, newer.Counts[right].Key);
            ClientKey client = order <= 0 ? older.Counts[left].Key : newer.Counts[right].Key;
            yield return new ClientChange(client, order <= 0 ? older.Counts[left++].Value : 0, order >= 0 ? newer.Counts[right++].Value : 0);
        }
    }

    private static int Order(ClientKey left, ClientKey right) =>
        string.CompareOrdinal(left.Host, right.Host) is var hosts and not 0 ? hosts : string.CompareOrdinal(left.Path, right.Path);
}
