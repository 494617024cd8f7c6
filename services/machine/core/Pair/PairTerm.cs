namespace Quorate.Machine.Core.Pair;

/// <summary>Numbers the foundings of a pair. If both servers have continued, the higher term wins when they meet.</summary>
internal static class PairTerm
{
    /// <summary>A founding on an operator's word must outrank every one that the peer may have made alone.</summary>
    private const int EraShift = 20;

    /// <summary>A clock that is decades ahead must leave eras for later starts.</summary>
    private const long ClockEraMax = int.MaxValue - (1 << EraShift);

    /// <summary>Leaves room for thousands of foundings in an era.</summary>
    private const int OverdueSecondsMax = 180;

    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>One server uses odd numbers and the other even ones, so there is no tie.</summary>
    public static long Next(long known, bool isFirst) => known + (long.IsOddInteger(known) == isFirst ? 2 : 1);

    /// <summary>
    /// If both servers have fenced, the later one wins. It was running after the earlier fence, so that fence was false, and its own
    /// has probably switched the other server off.
    /// </summary>
    public static long AfterFence(long known, bool isFirst, TimeSpan overdue) =>
        Next(known, isFirst) + (2 * (long)Math.Clamp(overdue.TotalSeconds, 0, OverdueSecondsMax));

    /// <summary>The term for an operator's word. The clock only makes the later of two such words win.</summary>
    public static long Forced(long known, bool isFirst, DateTimeOffset now) =>
        Next(Math.Max(EraOf(known), Math.Min((long)(now - Epoch).TotalSeconds, ClockEraMax)), isFirst) << EraShift;

    /// <summary>The database's least era in a term. Positions that the peer reached alone are then not ahead of it (rule S14).</summary>
    public static int EraOf(long term) => (int)(term >> EraShift);
}
