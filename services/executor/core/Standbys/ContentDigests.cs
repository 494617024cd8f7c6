using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Executor.Core.Standbys;

/// <summary>Digests the files of one node for one query.</summary>
/// <param name="key">The id of the query, so that no digest can be looked up or compared with an earlier one.</param>
/// <param name="identities">The names and addresses of this machine.</param>
internal sealed class ContentDigests(string key, string[] identities)
{
    private const int DigestBytes = 8;
    private const int TextBytesMax = 1 << 20;

    private readonly byte[] _key = Encoding.UTF8.GetBytes(key);
    private readonly byte[][] _words = [.. identities.Select(Encoding.UTF8.GetBytes)];
    private readonly Regex _own = new($@"(?<![\w-])({string.Join('|', identities.Select(Regex.Escape))})(?![\w-])");

    public string Of(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(HMACSHA256.HashData(_key, content), 0, DigestBytes);

    /// <summary>Equal for files that differ only in comments, blank lines and the machine that they name as their own.</summary>
    public string LikenessOf(ReadOnlySpan<byte> content)
    {
        if (content.Length > TextBytesMax || content.Contains((byte)0))
        {
            return Of(content);
        }

        ArrayBufferWriter<byte> kept = new(content.Length + 1);
        foreach (Range line in content.Split((byte)'\n'))
        {
            if (!IsComment(content[line].Trim(" \t"u8)))
            {
                kept.Write(content[line]);
                kept.Write("\n"u8);
            }
        }

        return Array.Exists(_words, word => kept.WrittenSpan.IndexOf(word) >= 0)
            ? Of(Encoding.Latin1.GetBytes(_own.Replace(Encoding.Latin1.GetString(kept.WrittenSpan), "\0")))
            : Of(kept.WrittenSpan);
    }

    private static bool IsComment(ReadOnlySpan<byte> line) =>
        line.IsEmpty || (line[0] == '#' && !line.StartsWith("#!"u8) && !line.StartsWith("#include"u8));
}
