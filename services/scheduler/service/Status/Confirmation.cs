namespace Quorate.Scheduler.Service.Status;

/// <summary>Evidence that a quorum replica was checking leases, and found this membership generation current.</summary>
/// <param name="Generation">The generation that the replica read.</param>
/// <param name="At">When the replica read it, on the clock of <see cref="QuorumReports.Now"/>.</param>
/// <param name="ValidFor">How long after that the state counts as fresh.</param>
internal sealed record Confirmation(long Generation, TimeSpan At, TimeSpan ValidFor)
{
    public TimeSpan ExpiresAt => At + ValidFor;
}
