using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>The details of a stored event of kind <see cref="Kind"/>.</summary>
/// <param name="Finding">As it was when it began.</param>
/// <param name="HasEnded">False for its beginning.</param>
internal sealed record FindingEvent(FindingView Finding, bool HasEnded)
{
    public const string Kind = "finding";

    public string Describe() => HasEnded ? $"Resolved: {Finding.Text}" : $"{Finding.Text} {Finding.Remedy}".TrimEnd();
}
