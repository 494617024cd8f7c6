using System.Globalization;

namespace Quorate.Hosting.Processes;

/// <summary>
/// The line layout of the framework's console logger, for code that has no logger: the guard, and a daemon before its host is built.
/// </summary>
public static class LogLayout
{
    /// <summary>The UTC time at the start of a line, with its separator.</summary>
    public const string TimestampFormat = "yyyy-MM-ddTHH:mm:ss.fffZ ";

    /// <summary>Formats an event as one line, without a line ending.</summary>
    /// <param name="level"><c>info</c>, <c>warn</c>, <c>fail</c> or <c>crit</c>.</param>
    /// <param name="category">The source of the event.</param>
    /// <param name="eventId">The event id.</param>
    /// <param name="text">The message. Line breaks become spaces.</param>
    /// <param name="isJournal">True to write a journal priority instead of the time and level.</param>
    public static string Format(string level, string category, int eventId, string text, bool isJournal)
    {
        string prefix = isJournal
            ? level switch { "crit" => "<2>", "fail" => "<3>", "warn" => "<4>", _ => "<6>" }
            : $"{DateTimeOffset.UtcNow.ToString(TimestampFormat, CultureInfo.InvariantCulture)}{level}: ";
        return string.Create(CultureInfo.InvariantCulture, $"{prefix}{category}[{eventId}] {text.ReplaceLineEndings(" ")}");
    }
}
