using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Quorate.Rmtab.Core.Tables;

/// <summary>
/// The table as a file has it, one line <c>HOST:PATH:0x00000001</c> for each client of a directory. Texts have one character for each byte of the
/// file (Latin-1): paths need not be UTF-8, and have to survive.
/// </summary>
/// <remarks>
/// Reads what <c>rpc.mountd</c>, the old <c>clurmtabd</c>, agents and people write, and writes only what <c>rpc.mountd</c> can read. Source: rgmanager.md
/// 7.2 and environment.md C.4.
/// </remarks>
public static class TableText
{
    private const string ByteOrderMark = "\u00ef\u00bb\u00bf";

    /// <summary>The length of a count as <c>rpc.mountd</c> writes it, <c>0x00000001</c>.</summary>
    private const int CountLength = 10;

    private const string Digits = "0123456789abcdef";

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdefABCDEF");

    /// <summary>Reads a whole file. A bad line costs its neighbours nothing; the original ended there without a word.</summary>
    public static ParsedTable Parse(string text)
    {
        var good = ImmutableArray.CreateBuilder<KeyValuePair<ClientKey, uint>>();
        var bad = ImmutableArray.CreateBuilder<BadLine>();
        ReadOnlySpan<char> rest = text.AsSpan(text.StartsWith(ByteOrderMark, StringComparison.Ordinal) ? ByteOrderMark.Length : 0);
        bool isFit = rest.Length == text.Length && (text.Length == 0 || text[^1] == '\n');
        for (int number = 1; !rest.IsEmpty; number++)
        {
            int end = rest.IndexOf('\n');
            ReadOnlySpan<char> whole = end < 0 ? rest : rest[..end];
            rest = end < 0 ? [] : rest[(end + 1)..];
            ReadOnlySpan<char> line = whole is [.. var before, '\r'] ? before : whole;
            if (line.IsWhiteSpace() || TryReadGlued(line, good))
            {
                isFit = false;
            }
            else if (Read(line, out KeyValuePair<ClientKey, uint> client, out bool isAsMountdWrites) is { } reason)
            {
                bad.Add(new BadLine(number, whole.ToString(), reason));
            }
            else
            {
                good.Add(client);
                isFit &= isAsMountdWrites && line.Length == whole.Length;
            }
        }

        ImmutableArray<KeyValuePair<ClientKey, uint>> clients = good.DrainToImmutable();
        ImmutableArray<BadLine> badLines = bad.DrainToImmutable();
        ClientTable table = ClientTable.OfGood(clients);
        // Of two lines for one client rpc.mountd counts on in the first, whichever is right.
        return new ParsedTable(table, badLines) { IsFitForMountd = isFit && badLines.IsEmpty && table.Counts.Length == clients.Length };
    }

    /// <summary>Writes a whole file: sorted, each count ten characters wide, each line ended, nothing else.</summary>
    public static string Format(ClientTable table)
    {
        StringBuilder text = new(table.Counts.Length * 48);
        foreach ((ClientKey client, uint count) in table.Counts)
        {
            text.Append(CultureInfo.InvariantCulture, $"{client.Host}:{client.Path}:0x{count:x8}\n");
        }

        return text.ToString();
    }

    /// <summary>Reads a line with several clients in it, if it is one and all of them are good.</summary>
    private static bool TryReadGlued(ReadOnlySpan<char> line, ImmutableArray<KeyValuePair<ClientKey, uint>>.Builder good)
    {
        int before = good.Count;
        int next = FindGlued(line);
        while (next > 0 && Read(line[..next], out KeyValuePair<ClientKey, uint> client, out _) is null)
        {
            good.Add(client);
            line = line[next..];
            next = FindGlued(line);
        }

        if (next == 0 && good.Count > before && Read(line, out KeyValuePair<ClientKey, uint> last, out _) is null)
        {
            good.Add(last);
            return true;
        }

        good.Count = before;
        return false;
    }

    /// <summary>
    /// Where a second client begins in a line: <c>rpc.mountd</c> appends, and where the last line had no end both are in one. A count as it writes them ends a
    /// client surely, since no path has a ':'.
    /// </summary>
    /// <returns>0 for none.</returns>
    private static int FindGlued(ReadOnlySpan<char> line)
    {
        int count = line.IndexOf(":0x", StringComparison.Ordinal);
        int next = count + 1 + CountLength;
        return count > 0 && next < line.Length && line[(count + 3)..next].IndexOfAnyExcept(HexDigits) < 0 && line[next..].Contains(":/", StringComparison.Ordinal)
            ? next
            : 0;
    }

    /// <summary>Reads one line. The path begins at the first ':/', so that an IPv6 address may have its own colons; the count is the last field.</summary>
    /// <returns>Why it cannot be understood, or null.</returns>
    private static string? Read(ReadOnlySpan<char> line, out KeyValuePair<ClientKey, uint> client, out bool isAsMountdWrites)
    {
        (client, isAsMountdWrites) = (default, false);
        int hostEnd = line.IndexOf(":/", StringComparison.Ordinal);
        if (hostEnd < 0)
        {
            return line.Contains(':') ? "no absolute path follows the host" : "there is no ':' between a host and a path";
        }

        ReadOnlySpan<char> host = line[..hostEnd];
        ReadOnlySpan<char> path = line[(hostEnd + 1)..];
        uint count = 1;
        int pathEnd = path.LastIndexOf(':');
        if (pathEnd >= 0)
        {
            ReadOnlySpan<char> field = path[(pathEnd + 1)..];
            ReadOnlySpan<char> number = field.Trim(); // as C reads numbers
            if (ReadCount(number, out count) is { } countBreach)
            {
                return countBreach;
            }

            path = path[..pathEnd];
            isAsMountdWrites = field.Length == CountLength && number.Length == CountLength && number.StartsWith("0x");
        }

        bool isAddressWithColons = host.Contains(':');
        if (isAddressWithColons && !IsVersion6(host))
        {
            return "the host has a ':' but is not an IPv6 address";
        }

        ReadOnlySpan<char> directory = TablePath.WithoutTrailingSlashes(path);
        isAsMountdWrites &= !isAddressWithColons && directory.Length == path.Length;
        string spelled = isAddressWithColons ? host.ToString().Replace(':', ';') : host.ToString();
        client = new(new ClientKey(spelled, directory.ToString()), count);
        return ClientRule.Breach(spelled, directory);
    }

    private static bool IsVersion6(ReadOnlySpan<char> host) =>
        host[0] != '[' && IPAddress.TryParse(host, out IPAddress? address) && address.AddressFamily == AddressFamily.InterNetworkV6;

    /// <summary>
    /// Reads a count in base 16, 8 or 10, as C tells them apart. A line without a count is one mount, as it is for <c>rpc.mountd</c> and as its old
    /// versions wrote all lines. A count of nothing, or one that no counter reaches, is damage: whoever wrote it knew something else than we would guess.
    /// </summary>
    private static string? ReadCount(ReadOnlySpan<char> text, out uint count)
    {
        ulong value = 0;
        int numberBase = text is ['0', 'x' or 'X', _, ..] ? 16 : text is ['0', _, ..] ? 8 : 10;
        count = 0;
        foreach (char character in numberBase == 16 ? text[2..] : text)
        {
            int digit = Digits.IndexOf(char.ToLowerInvariant(character), StringComparison.Ordinal);
            if (digit < 0 || digit >= numberBase)
            {
                return text[0] == '-' ? "the count is negative" : "the count is not a number";
            }

            value = (value * (uint)numberBase) + (uint)digit;
            if (value > uint.MaxValue)
            {
                return "the count is larger than any counter";
            }
        }

        count = (uint)value;
        return text.IsEmpty ? "the count is missing after the last ':'" : count == 0 ? "the mount count is zero" : null;
    }
}
