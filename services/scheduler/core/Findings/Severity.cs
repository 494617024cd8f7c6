using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>The values of <see cref="FindingView.Severity"/>.</summary>
internal static class Severity
{
    public const string Critical = "critical";
    public const string Warning = "warning";
    public const string Note = "note";
    public const string Ok = "ok";

    /// <summary>The most severe has the lowest.</summary>
    public static int RankOf(FindingView finding) => finding.Severity switch { Critical => 0, Warning => 1, Note => 2, _ => 3 };

    public static bool IsProblem(FindingView finding) => finding.Severity is Critical or Warning;

    public static DoctorView Summarize(IEnumerable<FindingView> findings)
    {
        FindingView[] sorted = [.. findings.OrderBy(RankOf)];
        return new() { Status = Array.Find(sorted, IsProblem)?.Severity ?? Ok, Findings = sorted };
    }
}
