namespace Quorate.Model.Resources;

/// <summary>The facts about a timer's job that the scheduler reads too.</summary>
internal static class JobFacts
{
    /// <summary>The start of a run that was interrupted, in the round-trip format. It is removed when a later run has ended.</summary>
    public const string Interrupted = "interrupted";
}
