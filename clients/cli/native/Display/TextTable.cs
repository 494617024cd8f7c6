using Quorate.Model;

namespace Quorate.Cli.Display;

/// <summary>Aligns rows in columns. The last column wraps, or moves below its row. No text is omitted.</summary>
internal static class TextTable
{
    private const int Gap = 2;
    private const int Indent = 4;

    /// <summary>A last cell that needs more lines than this beside its row is printed below it.</summary>
    private const int WrappedLinesMax = 2;
    private const int WrappedWidthMin = 20;

    public static IEnumerable<string> Lines(IEnumerable<string[]> rows, int width) => Rows(rows, width).SelectMany(lines => lines);

    /// <summary>The lines of each row. The first row is the header.</summary>
    public static IEnumerable<string[]> Rows(IEnumerable<string[]> rows, int width)
    {
        string[][] cells = [.. rows.Select(row => row.Select(PlainText.Line).ToArray())];

        // An overlong cell shifts only its own row.
        int[] widths = [.. Enumerable.Range(0, cells[0].Length - 1).Select(column =>
            cells.Select(row => row[column].Length).Where(length => length <= width / 3).DefaultIfEmpty().Max())];
        foreach (string[] row in cells)
        {
            string start = string.Concat(widths.Select((size, column) => row[column].PadRight(size) + new string(' ', Gap)));
            int room = width - start.Length;
            yield return row[^1].Length <= room || (room >= WrappedWidthMin && row[^1].Length / WrappedLinesMax <= room)
                ? [.. Terminal.Wrap(start, row[^1], start.Length, width)]
                : [.. Terminal.Wrap("", start.TrimEnd(), Indent, width), .. Terminal.Wrap(new string(' ', Indent), row[^1], Indent, width)];
        }
    }
}
