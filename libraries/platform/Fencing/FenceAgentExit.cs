namespace Quorate.Hosting.Fencing;

/// <summary>The result of one run of a fence agent.</summary>
/// <param name="Code">The exit status; null if the agent could not be started or was killed.</param>
/// <param name="Detail">The last lines of output without secrets, or the reason for a missing exit status.</param>
public sealed record FenceAgentExit(int? Code, string Detail)
{
    /// <summary>True if the agent was killed at its time limit or by cancellation.</summary>
    public bool WasKilled { get; init; }

    /// <summary>The end of standard output. May contain secrets.</summary>
    internal string Output { get; init; } = "";
}
