using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Quorate.Cli.Display;

namespace Quorate.Cli.Commands;

/// <summary>How long a command waits for its outcome, how it prints it, and the key that makes it safe to repeat.</summary>
/// <param name="defaultText">The default of <c>--wait</c> in the help of a command that can wait for checks.</param>
internal sealed class WaitOptions(string? defaultText = null)
{
    public const int WaitSecondsDefault = 60;
    public const int ChecksSecondsDefault = 300;

    private const int WaitSecondsMax = 3600;

    private readonly Option<int?> _wait = new("--wait")
    {
        Description = $"Seconds to wait for the outcome, 1 to {WaitSecondsMax}. Default: {defaultText ?? $"{WaitSecondsDefault}"}.",
        CustomParser = ReadSeconds,
        HelpName = "SECONDS",
    };

    private readonly Option<bool> _noWait = new("--no-wait") { Description = "Return as soon as the cluster has accepted the command." };

    private readonly Option<string?> _requestId = new("--request-id")
    {
        Description = "Idempotency key: a repeated request with the same key runs only once. Default: a new key.",
        HelpName = "ID",
    };

    private readonly Option<bool> _json = JsonOutput.Option();

    /// <summary>Adds the options to a command.</summary>
    public void AddTo(Command command)
    {
        command.Options.Add(_wait);
        command.Options.Add(_noWait);
        command.Options.Add(_requestId);
        command.Options.Add(_json);
    }

    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>The time to wait; null for none. The default is longer for a command that also waits for the first checks.</summary>
    public TimeSpan? Wait(ParseResult parsed, bool awaitsChecks = false) => parsed.GetValue(_noWait) ? null
        : TimeSpan.FromSeconds(parsed.GetValue(_wait) ?? (awaitsChecks ? ChecksSecondsDefault : WaitSecondsDefault));

    /// <summary>The key given, or a new one.</summary>
    public string RequestId(ParseResult parsed) => parsed.GetValue(_requestId) is { Length: > 0 } given ? given : Guid.NewGuid().ToString("N");

    private static int? ReadSeconds(ArgumentResult typed)
    {
        string word = typed.Tokens[0].Value;
        if (int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) && seconds is >= 1 and <= WaitSecondsMax)
        {
            return seconds;
        }

        typed.AddError($"--wait takes 1 to {WaitSecondsMax} seconds, not '{word}'; --no-wait does not wait");
        return null;
    }
}
