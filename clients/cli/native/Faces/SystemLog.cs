using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;

namespace Quorate.Cli.Faces;

/// <summary>Lines in the system's log, which logger(1) of util-linux writes.</summary>
internal static class SystemLog
{
    private static readonly TimeSpan WriteTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>The severities of syslog(3), each at its number: the smaller, the worse.</summary>
    public static ImmutableArray<string> Severities { get; } = ["emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"];

    /// <summary>The number of a severity that is typed as a name or a number; null for anything else.</summary>
    public static int? FindSeverity(string typed)
    {
        string word = typed.ToLowerInvariant() switch { "error" => "err", "warn" => "warning", "panic" => "emerg", var other => other };
        int number = Severities.IndexOf(word);
        return number >= 0 || (int.TryParse(word, out number) && number >= 0 && number < Severities.Length) ? number : null;
    }

    /// <summary>Writes a line; where that cannot be done, it goes to standard error with the reason.</summary>
    public static async Task WriteAsync(string program, string severity, string line, CancellationToken cancellation)
    {
        using CancellationTokenSource bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bound.CancelAfter(WriteTimeMax);
        try
        {
            using Process? logger = Process.Start(new ProcessStartInfo("logger", ["-t", program, "-p", $"daemon.{severity}", "--", line]));
            await (logger?.WaitForExitAsync(bound.Token) ?? Task.CompletedTask);
        }
        catch (Exception failure) when (failure is Win32Exception or OperationCanceledException)
        {
            Console.Error.WriteLine($"{program}: logger(1) cannot write it ({failure.Message}): {line}");
        }
    }
}
