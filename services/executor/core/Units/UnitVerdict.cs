namespace Quorate.Executor.Core.Units;

/// <summary>Whether the unit of a resource does its work.</summary>
internal abstract record UnitVerdict(string Reason)
{
    public sealed record Working() : UnitVerdict("");

    /// <summary>It runs, but not all is well, and a recovery would not help.</summary>
    public sealed record Impaired(string Reason) : UnitVerdict(Reason);

    /// <summary>systemd or the package manager is at work, and the result is not known yet.</summary>
    public sealed record Unsettled(string Reason) : UnitVerdict(Reason);

    /// <param name="Reason">Names the unit and its result.</param>
    /// <param name="NeedsAnotherNode">True if a restart on this node has been tried, or cannot help.</param>
    public sealed record Ended(string Reason, bool NeedsAnotherNode = false) : UnitVerdict(Reason);
}
