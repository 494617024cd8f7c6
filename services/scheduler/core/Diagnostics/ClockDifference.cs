namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Describes a time of day that differs from the database's.</summary>
internal static class ClockDifference
{
    public const string Code = "clock";
    public const string Remedy = "Synchronize the clocks of all machines, for example with chrony. Logs and certificates depend on them.";

    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(5);

    /// <summary>Null if the difference is small.</summary>
    /// <param name="owner">Of the clock.</param>
    /// <param name="offset">How far it is ahead.</param>
    public static string? Describe(string owner, TimeSpan offset) => offset.Duration() < Tolerance ? null
        : $"The clock of {owner} is {offset.Duration().TotalSeconds:0} s {(offset > TimeSpan.Zero ? "ahead of" : "behind")} the database's";

    /// <summary>The least offset of a clock that was read between two times of the database.</summary>
    public static TimeSpan Offset(DateTimeOffset read, DateTimeOffset asked, DateTimeOffset answered) =>
        read < asked ? read - asked : read > answered ? read - answered : TimeSpan.Zero;
}
