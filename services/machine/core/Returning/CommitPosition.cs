namespace Quorate.Machine.Core.Returning;

/// <summary>A position of the cluster database (rule S14). Every heartbeat of a quorum replica advances it.</summary>
internal readonly record struct CommitPosition(int Era, long Sequence) : IComparable<CommitPosition>
{
    public static bool operator <(CommitPosition left, CommitPosition right) => left.CompareTo(right) < 0;

    public static bool operator >(CommitPosition left, CommitPosition right) => left.CompareTo(right) > 0;

    public static bool operator <=(CommitPosition left, CommitPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >=(CommitPosition left, CommitPosition right) => left.CompareTo(right) >= 0;

    public int CompareTo(CommitPosition other) => (Era, Sequence).CompareTo((other.Era, other.Sequence));
}
