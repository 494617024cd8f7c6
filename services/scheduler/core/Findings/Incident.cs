using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>Findings that have one cause, and are alerted together.</summary>
/// <param name="Id">The same in all its alerts.</param>
/// <param name="BeganAt">When it was first alerted.</param>
/// <param name="Cause">The first of its findings at that time, with the severity that was last alerted.</param>
internal sealed record Incident(string Id, DateTimeOffset BeganAt, FindingView Cause)
{
    /// <summary>The <see cref="FindingCodes.KeyOf(FindingView)"/> of every finding that has belonged to it.</summary>
    public ImmutableArray<string> Keys { get; init; } = [];

    /// <summary>The services that it has affected.</summary>
    public ImmutableArray<ServiceName> Services { get; init; } = [];

    /// <summary>The text of its last alert.</summary>
    public string Text { get; init; } = "";

    /// <summary>A finding that release 0.5.0 has alerted, and whose end is still due.</summary>
    public static Incident Of(FindingView finding, string id, DateTimeOffset now) =>
        new(id, now, finding) { Keys = [FindingCodes.KeyOf(finding)], Text = finding.Text };
}
