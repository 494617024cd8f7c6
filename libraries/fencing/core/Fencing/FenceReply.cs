using System.Text.RegularExpressions;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Decides what the exit status and the output of a fence agent show (rule S6).</summary>
/// <remarks>Source: fencing.py of fence-agents, which prints "Status: OFF" before it exits with 2, and defines EC_BAD_ARGS as 2.</remarks>
internal static partial class FenceReply
{
    private const int ExitDone = 0;
    private const int ExitOff = 2;
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <param name="action">What the agent was asked to do.</param>
    /// <param name="code">Its exit status.</param>
    /// <param name="output">Its standard output.</param>
    /// <param name="detail">The end of its standard error, or else of its output.</param>
    public static FenceOutcome OutcomeOf(FenceAction action, int code, string output, string detail) => (action, code) switch
    {
        (FenceAction.Status or FenceAction.CheckKey, ExitDone) => FenceOutcome.IsOn,
        (_, ExitDone) => FenceOutcome.Done,
        (_, not ExitOff) => FenceOutcome.Failed,
        (FenceAction.Status, _) when output.Split('\n', StringSplitOptions.TrimEntries).Any(Statement().IsMatch) => FenceOutcome.IsOff,
        _ when ProgramError().IsMatch(detail) => FenceOutcome.Failed,
        (FenceAction.Status, _) => FenceOutcome.Unconfirmed,
        (FenceAction.CheckKey, _) => FenceOutcome.IsOff,
        _ => FenceOutcome.Failed,
    };

    /// <summary>True if the output of a successful <c>off</c> says that the agent has sent no command.</summary>
    public static bool WasOffAlready(string output) => output.Contains("already off", StringComparison.OrdinalIgnoreCase);

    /// <summary>True if the device has responded, but with neither "on" nor "off". An unknown plug gives the same message.</summary>
    public static bool HasNoStatus(FenceResult result) => result.Outcome == FenceOutcome.Failed
        && result.Detail.Contains("obtain correct plug status", StringComparison.OrdinalIgnoreCase);

    /// <summary>An agent whose <c>off</c> has just succeeded is known to work, so its exit status is enough.</summary>
    public static FenceResult After(IEnumerable<FenceResult> earlier, FenceResult result) =>
        result.Outcome != FenceOutcome.Unconfirmed ? result
        : earlier.Any(off => off is { Action: FenceAction.Off, Outcome: FenceOutcome.Done or FenceOutcome.IsOff }
            && (off.Method, off.Device) == (result.Method, result.Device)) ? result with { Outcome = FenceOutcome.IsOff }
        : result with
        {
            Detail = "exit status 2 proves nothing without a successful off or the line \"Status: OFF\""
                + (result.Detail.Length == 0 ? "" : $": {result.Detail}"),
        };

    [GeneratedRegex("^(status: *|(chassis )?power is )?(powered |shut )?off$", Options)]
    private static partial Regex Statement();

    /// <summary>What shells, Python and argument parsers print when they cannot run a program.</summary>
    [GeneratedRegex("syntax error|unexpected EOF|usage:|command not found|: not found|can't open file|unrecognized arguments", Options)]
    private static partial Regex ProgramError();
}
