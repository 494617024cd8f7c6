using System.Collections.Immutable;

namespace Quorate.Executor.Core.Units;

/// <summary>What a node has seen of a resource's units since their start. Instants are milliseconds of a monotonic clock.</summary>
/// <param name="StartedAt">The end of the start, or the adoption.</param>
internal sealed record UnitHistory(long StartedAt)
{
    /// <summary>
    /// A daemon that has run for this long has started successfully. It is a little less than the wait for the first check.
    /// </summary>
    public const long SettlingTime = 9_000;

    /// <summary>Like a service, a unit may be restarted three times in ten minutes.</summary>
    private const int FailuresMax = 3;
    private const long FailureWindow = 600_000;

    /// <summary>The units that are known to keep a process running, on any node.</summary>
    public ImmutableSortedSet<string> Daemons { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The units that have had a process since the start.</summary>
    public ImmutableHashSet<string> HadProcesses { get; private init; } = [];

    /// <summary>True if the previous start on this node ended because a unit that is no known daemon lost its processes.</summary>
    public bool FollowsShortRun { get; init; }

    public UnitResult LastFailure { get; private init; } = UnitResult.Success;

    public UnitProgress Progress { get; private init; } = UnitProgress.None;

    private ImmutableList<long> Failures { get; init; } = [];

    private long? Restarts { get; init; }

    private long? RestartedAt { get; init; }

    private long? LoopedAt { get; init; }

    public bool KeepsFailing => Failures.Count > FailuresMax;

    public bool IsYoung(long now) => now - (RestartedAt ?? StartedAt) < SettlingTime;

    /// <summary>True if systemd has just restarted a unit that had only just started.</summary>
    public bool IsLooping(long now) => now - LoopedAt < SettlingTime;

    /// <summary>After systemd has reported a failure. A check can miss it, because the next start resets the unit's result.</summary>
    public UnitHistory AfterFailure(UnitResult result, long now) =>
        this with { LastFailure = result, Failures = [.. Failures.Where(at => now - at < FailureWindow).TakeLast(FailuresMax), now] };

    /// <summary>After the states of the resource's unit and of its required parts were read.</summary>
    public UnitHistory AfterCheck(IReadOnlyList<UnitState> units, long now)
    {
        long restarts = units.Sum(unit => unit.Restarts);
        bool isRestarted = restarts > Restarts;
        string[] alive = [.. units.Where((unit, index) => unit is { IsActive: true, HasProcesses: true } && CanEndUnseen(unit, index == 0))
            .Select(unit => unit.Name)];
        return this with
        {
            Restarts = restarts,
            RestartedAt = isRestarted ? now : RestartedAt,
            LoopedAt = isRestarted && IsYoung(now) ? now : LoopedAt,
            HadProcesses = HadProcesses.Union(alive),
            Daemons = IsYoung(now) ? Daemons : Daemons.Union(alive),
            Progress = Progress.After(units, now),
        };
    }

    /// <summary>True if the resource's unit would stay active after this unit's daemon has ended.</summary>
    /// <remarks>A process of any other type with <c>RemainAfterExit=</c> is a task, which is meant to end.</remarks>
    private static bool CanEndUnseen(UnitState unit, bool isRoot) => unit.RemainsAfterExit ? unit.Type is "forking" or "oneshot" : !isRoot;
}
