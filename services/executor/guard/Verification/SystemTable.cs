using System.Text.RegularExpressions;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Reads files in the format of fstab(5): fields separated by blanks, with octal escapes.</summary>
internal static class SystemTable
{
    /// <summary>The first two fields of each line.</summary>
    public static List<(string First, string Second)> Read(string path) =>
    [
        .. File.ReadLines(path).Select(line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields.Length > 1).Select(fields => (Unescape(fields[0]), Unescape(fields[1]))),
    ];

    private static string Unescape(string field) => field.Contains('\\')
        ? Regex.Replace(field, @"\\([0-7]{3})", escape => $"{(char)Convert.ToInt32(escape.Groups[1].Value, 8)}")
        : field;
}
