using System.CommandLine;
using System.Globalization;
using Quorate.Hosting.Settings;

namespace Quorate.Cli.Timing;

/// <summary>The options of <c>quorate timing</c> that mirror the replicas' fence settings.</summary>
internal sealed class FenceTimingOptions
{
    private readonly QuorateOptions _defaults = new();
    private readonly Option<int?> _timeout =
        new("--fence-timeout") { Description = "Quorate:FenceTimeoutSeconds of this cluster. Default: 60.", HelpName = "S" };

    private readonly Option<string?> _directories =
        new("--fence-agents") { Description = "Quorate:FenceAgentDirectories of this cluster. Default: /usr/sbin.", HelpName = "DIRS" };

    public FenceTimingOptions(Command command)
    {
        _timeout.Validators.Add(result =>
        {
            if (result.Tokens.Any(text => int.TryParse(text.Value, CultureInfo.InvariantCulture, out int value) && value is < 1 or > 3600))
            {
                result.AddError("--fence-timeout must be 1 to 3600");
            }
        });
        command.Add(_timeout);
        command.Add(_directories);
    }

    public TimeSpan Timeout(ParseResult parsed) => TimeSpan.FromSeconds(parsed.GetValue(_timeout) ?? _defaults.FenceTimeoutSeconds);

    public IReadOnlyList<string> Directories(ParseResult parsed) =>
        parsed.GetValue(_directories)?.Split(':', StringSplitOptions.RemoveEmptyEntries) ?? _defaults.FenceAgentDirectoryList();
}
