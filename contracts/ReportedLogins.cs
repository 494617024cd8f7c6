namespace Quorate.Contracts;

/// <summary>The login that an HTTP client names beside its token.</summary>
internal static class ReportedLogins
{
    /// <summary>Its value is percent-encoded.</summary>
    public const string Header = "Quorate-Login";

    private const int LengthMax = 64;

    /// <summary>Null for a value that is no login. It must not be able to imitate the rest of a line of the history.</summary>
    public static string? Parse(string header) => Uri.UnescapeDataString(header) is { Length: > 0 and <= LengthMax } login
        && login.All(letter => char.IsLetterOrDigit(letter) || letter is '.' or '_' or '-' or '@' or '\\' or '$' or ' ') ? login : null;

    /// <summary>Who gave a command, for a person; null if nobody is known.</summary>
    public static string? Describe(string? author, string? login) => login is null ? author : $"{author ?? "unknown"} (reported: {login})";
}
