namespace Quorate.Model.Configuration;

/// <summary>The limits of a new configuration, on every interface. A stored one loads even if it exceeds them.</summary>
public static class ConfigurationLimits
{
    /// <summary>The longest text, in UTF-16 characters.</summary>
    public const int TextLengthMax = 4 * 1024 * 1024;

    /// <summary>The error for a longer text.</summary>
    public const string TooLarge = "the configuration is too large: the limit is 4 MiB (4194304 characters)";

    /// <summary>The longest name, in characters. The name of a service includes its type, as in <c>service:web</c>.</summary>
    public const int NameLengthMax = 255;

    /// <summary>The longest node name. It is part of queue names, which the broker limits to 255 bytes.</summary>
    public const int NodeNameLengthMax = 128;

    /// <summary>The range of <c>totem/@token</c>.</summary>
    internal const int LeaseMillisecondsMin = 200, LeaseMillisecondsMax = 600_000;

    /// <summary>Why a name cannot be used, to follow "the name"; null if it can.</summary>
    public static string? FaultOfName(string name, int lengthMax = NameLengthMax) =>
        name.Length > lengthMax ? $"has {name.Length} characters, and the limit is {lengthMax}"
        : name.Any(char.IsControl) ? "contains a control character"
        : name.Contains('\uFFFD') ? "contains an invalid character (U+FFFD)"
        : null;
}
