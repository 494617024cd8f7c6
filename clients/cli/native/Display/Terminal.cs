using System.Globalization;
using Quorate.Model;

namespace Quorate.Cli.Display;

/// <summary>Prints text within the width of the terminal, without control characters.</summary>
internal static class Terminal
{
    /// <summary>The width of a pipe or file, where a record stays on one line for <c>grep</c>.</summary>
    public const int Unlimited = int.MaxValue;

    private const int WidthMin = 40;
    private const int WidthDefault = 80;

    /// <summary>The width of standard output. <c>COLUMNS</c> overrides it.</summary>
    public static int Width =>
        int.TryParse(Environment.GetEnvironmentVariable("COLUMNS"), out int columns) && columns > 0 ? Math.Max(WidthMin, columns)
        : Console.IsOutputRedirected ? Unlimited
        : Console.WindowWidth > 0 ? Math.Max(WidthMin, Console.WindowWidth) : WidthDefault;

    /// <summary>True if standard output understands escape sequences.</summary>
    public static bool IsInteractive => !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb";

    public static bool HasColor => IsInteractive && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));

    public static void Print(IEnumerable<string> lines) => Write(Fit(lines, Width));

    /// <summary>Writes lines that <see cref="Fit"/> or <see cref="TextTable"/> prepared.</summary>
    public static void Write(IEnumerable<string> lines) => Console.Out.WriteLine(string.Join('\n', lines));

    /// <summary>Writes the lines unchanged. Unlike <see cref="Write"/>, this writes nothing if there are none.</summary>
    public static void WriteLines(this TextWriter writer, IEnumerable<string> lines) =>
        writer.Write(string.Concat(lines.Select(line => line + writer.NewLine)));

    /// <summary>Wraps each line, and indents its continuation.</summary>
    public static IEnumerable<string> Fit(IEnumerable<string> lines, int width) => lines.SelectMany(line =>
    {
        int indent = Math.Min(line.Length - line.TrimStart().Length, WidthMin / 2);
        return Wrap(line[..indent], line[indent..], indent + 2, width);
    });

    /// <summary>Wraps the text that follows a prefix, at spaces where possible.</summary>
    public static IEnumerable<string> Wrap(string prefix, string text, int indent, int width)
    {
        string rest = PlainText.Line(text);
        for (int room; rest.Length > (room = Math.Max(2, width - prefix.Length)); prefix = new string(' ', indent))
        {
            int end = rest.LastIndexOf(' ', room) is > 0 and var space ? space : char.IsLowSurrogate(rest[room]) ? room - 1 : room;
            yield return (prefix + rest[..end]).TrimEnd();
            rest = rest[end..].TrimStart();
        }

        yield return (prefix + rest).TrimEnd();
    }

    public static string Time(DateTimeOffset at, string format = "yyyy-MM-dd HH:mm:ss") =>
        at.ToLocalTime().ToString(format, CultureInfo.InvariantCulture);

    /// <summary>A duration in its largest useful unit.</summary>
    public static string Span(TimeSpan span) => span.TotalSeconds switch
    {
        < 120 => $"{Math.Max(0, (int)span.TotalSeconds)} s",
        < 2 * 3600 => $"{(int)span.TotalMinutes} min",
        < 48 * 3600 => $"{(int)span.TotalHours} h",
        _ => $"{(int)span.TotalDays} days",
    };
}
