namespace Quorate.Executor.Core.Units;

/// <summary>The latest run, on this node, of the unit that a timer starts.</summary>
/// <param name="StartedAt">Null if systemd knows no run.</param>
/// <param name="EndedAt">Null until the unit is inactive again.</param>
/// <param name="IsRunning">False also for a unit that remains active after its process has exited.</param>
internal sealed record TimerJob(DateTimeOffset? StartedAt, DateTimeOffset? EndedAt, bool IsRunning);
