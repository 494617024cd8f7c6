using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Cli.Files;

/// <summary>Reads a configuration from a file: the one way for every command, so that all of them say the same about a bad one.</summary>
internal static class ConfigurationFile
{
    /// <summary>The longest text in UTF-32, with a byte order mark.</summary>
    private const int BytesMax = 4 * (ConfigurationLimits.TextLengthMax + 1);

    /// <summary>Reads and resolves one file.</summary>
    /// <param name="path">The file; it may be a pipe, or <c>-</c> for standard input.</param>
    /// <param name="types">The resource types it may use.</param>
    /// <param name="error">Gets one line when the file cannot be read, or exceeds <see cref="ConfigurationLimits"/>.</param>
    /// <param name="result">What was read, with its findings; they are not printed here.</param>
    /// <returns>False when it cannot be read.</returns>
    public static bool TryRead(string path, ResourceTypeCatalog types, TextWriter error, [NotNullWhen(true)] out ConfigurationResult? result)
    {
        try
        {
            result = Decode(path, out string text) is { } problem
                ? new(null, [problem])
                : ClusterConfigurationReader.Read(text, types);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            error.WriteLine($"{path}: cannot be read: {exception.Message}");
            result = null;
            return false;
        }
    }

    /// <summary>The text of one file, in whatever encoding it says it has; null when it cannot be read, which is printed.</summary>
    public static string? ReadText(string path, TextWriter error)
    {
        try
        {
            if (Decode(path, out string text) is not { } problem)
            {
                return text;
            }

            error.WriteLine(Format(path, problem));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            error.WriteLine($"{path}: cannot be read: {exception.Message}");
        }

        return null;
    }

    /// <summary>Reads one file for a command that needs a usable configuration, and prints what is wrong with it: errors only.</summary>
    /// <returns>The configuration, or null.</returns>
    public static ClusterConfiguration? ReadUsable(string path, ResourceTypeCatalog types, TextWriter error) =>
        ReadText(path, error) is { } text ? Usable(path, text, types, error) : null;

    /// <summary>The same for a text that was read from the file before.</summary>
    public static ClusterConfiguration? Usable(string path, string text, ResourceTypeCatalog types, TextWriter error)
    {
        ConfigurationResult result = ClusterConfigurationReader.Read(text, types);
        foreach (ConfigProblem problem in result.Problems.Where(problem => problem.Severity == ConfigSeverity.Error))
        {
            error.WriteLine(Format(path, problem));
        }

        return result.Configuration;
    }

    /// <summary>One line per finding, in the form compilers use.</summary>
    public static string Format(string path, ConfigProblem problem)
    {
        string severity = problem.Severity == ConfigSeverity.Error ? "error" : "warning";
        string line = string.Create(CultureInfo.InvariantCulture, $"{path}:{Math.Max(problem.Line, 1)}: {severity} [{problem.Code}]: {problem.Text}");
        return string.Concat(line.Select(letter => char.IsControl(letter) ? ' ' : letter));
    }

    private static ConfigProblem? Decode(string path, out string text)
    {
        ConfigProblem? problem = ConfigurationText.Decode(ReadBytes(path), out text);
        return text.Length > ConfigurationLimits.TextLengthMax ? throw new IOException(ConfigurationLimits.TooLarge) : problem;
    }

    // Read to a bound rather than by its length: a device or a pipe has none.
    private static byte[] ReadBytes(string path)
    {
        if (path != "-" && Directory.Exists(path))
        {
            throw new IOException("it is a directory");
        }

        using Stream file =
            path == "-" ? Console.OpenStandardInput() : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using MemoryStream content = new();
        byte[] buffer = new byte[64 * 1024];
        int read;
        while ((read = file.Read(buffer)) > 0)
        {
            content.Write(buffer, 0, read);
            if (content.Length > BytesMax)
            {
                throw new IOException(ConfigurationLimits.TooLarge);
            }
        }

        return content.ToArray();
    }
}
