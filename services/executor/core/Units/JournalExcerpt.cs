using System.Text.RegularExpressions;

namespace Quorate.Executor.Core.Units;

/// <summary>Selects from a unit's journal what explains a failure.</summary>
/// <param name="Text">Lines of the form <c>MONTH DAY TIME PROGRAM[PID]: MESSAGE</c>, the oldest first.</param>
internal sealed partial record JournalExcerpt(string Text)
{
    /// <summary>The cause is usually followed by a few lines that only repeat the failure.</summary>
    private const int CandidatesMax = 8;

    /// <summary>The lines without systemd's routine reports, which would displace the daemon's own last lines.</summary>
    public string Relevant => string.Join('\n', Text.Split('\n').Where(line => !Routine().IsMatch(line)));

    /// <summary>The daemon's own complaint in the run that failed last; null if it has written nothing.</summary>
    /// <remarks>Under <c>Restart=</c>, a later run may have begun already.</remarks>
    public string? Complaint
    {
        get
        {
            string[] messages =
            [
                .. Text.Split('\n').Reverse().SkipWhile(line => !Failure().IsMatch(line)).Skip(1)
                    .TakeWhile(line => !Failure().IsMatch(line) && !Start().IsMatch(line))
                    .Select(line => OwnMessage().Match(line)).Where(match => match.Success).Take(CandidatesMax)
                    .Select(match => match.Groups[1].Value.Trim()),
            ];
            return messages.LastOrDefault(Error().IsMatch) ?? messages.FirstOrDefault();
        }
    }

    [GeneratedRegex(@"^\S+ +\S+ \S+ systemd\[\d+\]: (Start(ing|ed) |Stopp(ing|ed) |Finished |Failed to start |\S+: "
        + "(Failed with result|Deactivated successfully|Scheduled restart|Consumed |Killing process|Start request repeated))")]
    private static partial Regex Routine();

    [GeneratedRegex(@"^\S+ +\S+ \S+ systemd\[\d+\]: \S+: Failed with result")]
    private static partial Regex Failure();

    [GeneratedRegex(@"^\S+ +\S+ \S+ systemd\[\d+\]: Start(ing|ed) ")]
    private static partial Regex Start();

    [GeneratedRegex(@"^\S+ +\S+ \S+ (?!systemd\[)\S+\[\d+\]: (.*\S.*)")]
    private static partial Regex OwnMessage();

    [GeneratedRegex(@"\b(error|fatal|emerg|alert|invalid|unknown|cannot|can't|denied|failed)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Error();
}
