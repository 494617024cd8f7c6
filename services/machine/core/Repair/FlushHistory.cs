using System.Collections.Immutable;

namespace Quorate.Machine.Core.Repair;

/// <summary>Judges a server's disk by its recent test writes.</summary>
/// <param name="WereSlow">For each of those writes, whether it took too long for the lease.</param>
/// <param name="LastSlowAt">When the disk was last too slow.</param>
internal sealed record FlushHistory(ImmutableArray<bool> WereSlow, DateTimeOffset? LastSlowAt = null)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private const int Samples = 6;
    private const int SlowMin = 3;

    /// <summary>Until the next day, so that an operator learns of a nightly backup.</summary>
    private static readonly TimeSpan NoteTime = TimeSpan.FromHours(24);

    /// <summary>True earlier than the warning, but not after a single stall. False after a minute without one, and null between.</summary>
    public bool? NeedsMoreTime =>
        WereSlow is [.., true, true] ? true : WereSlow.Length == Samples && !WereSlow.Contains(true) ? false : null;

    private bool IsSlow => WereSlow.Count(static wasSlow => wasSlow) >= SlowMin;

    public FlushHistory After(bool wasSlow, DateTimeOffset now)
    {
        FlushHistory next = new([.. WereSlow.TakeLast(Samples - 1), wasSlow]);
        return next with { LastSlowAt = next.IsSlow ? now : now - LastSlowAt < NoteTime ? LastSlowAt : null };
    }

    public ServerProblem? ProblemOf(string server) => LastSlowAt is not { } last ? null : new(
        "flush", IsSlow ? ServerProblem.Warning : ServerProblem.Note,
        IsSlow ? $"The disk of {server} flushes too slowly for the lease, which delays commands and recovery"
            : $"The disk of {server} flushed too slowly for the lease until {last:u}",
        "Give /var/lib/quorate-* a disk of its own, limit the other writers, or raise <totem token>");
}
