using System.Text;

namespace Quorate.Hosting.Fencing;

/// <summary>Texts from outside as a database, a log and a terminal can take them.</summary>
public static class FenceText
{
    /// <summary>Without control characters (PostgreSQL keeps no NUL, a terminal obeys an escape) and halves of characters, and cut.</summary>
    /// <param name="text">What an agent printed, or what somebody gave as a reason.</param>
    /// <param name="lengthMax">In UTF-16 units, at least 0.</param>
    public static string Plain(string text, int lengthMax)
    {
        StringBuilder plain = new();
        foreach (Rune rune in text.EnumerateRunes())
        {
            if (plain.Length + rune.Utf16SequenceLength > lengthMax)
            {
                break;
            }

            plain.Append(rune.Value == '\t' ? " " : Rune.IsControl(rune) || rune == Rune.ReplacementChar ? "?" : rune.ToString());
        }

        return plain.ToString();
    }

    /// <summary>True if two failure texts differ only in digits, such as timestamps. Null stands for no failure.</summary>
    public static bool IsSameFailure(string? first, string? second) => WithoutDigits(first).SequenceEqual(WithoutDigits(second));

    /// <summary>Asterisks count as digits, because a short numeric secret is also masked inside timestamps.</summary>
    private static IEnumerable<char> WithoutDigits(string? text) =>
        (text ?? "").Where(letter => letter is not ('*' or (>= '0' and <= '9')));
}
