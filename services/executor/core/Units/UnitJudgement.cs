namespace Quorate.Executor.Core.Units;

/// <summary>Decides whether a started unit works. The end of a start and every check use this one decision.</summary>
/// <param name="Units">The resource's unit, followed by the parts that it starts.</param>
/// <param name="History">It includes these states.</param>
/// <param name="Now">On the history's clock.</param>
internal sealed record UnitJudgement(IReadOnlyList<UnitState> Units, UnitHistory History, long Now)
{
    /// <summary>The configured start timeout, which also limits a restart by systemd.</summary>
    public TimeSpan? StartTimeout { get; init; }

    public bool IsPackageManagerRunning { get; init; }

    private UnitState Root => Units[0];

    public UnitVerdict Decide()
    {
        if (History.KeepsFailing)
        {
            return new UnitVerdict.Ended($"{Root.Name} keeps failing{History.LastFailure.Suffix}, although systemd restarts it", true);
        }

        if (Units.Where(unit => unit.IsChanging).OrderBy(unit => unit.IsInactive).FirstOrDefault() is { } changing)
        {
            TimeSpan limit = StartTimeout ?? UnitTimeouts.Allowance(Units);
            return History.Progress.Exceeds(limit, Now)
                ? new UnitVerdict.Ended($"{changing.Description}, and has not started within {limit.TotalSeconds:0} s")
                : new UnitVerdict.Unsettled(changing.Description);
        }

        return FindEnded() is { } ended ? OfEnded(ended) : OfRunning();
    }

    /// <summary>A failed part names the cause better than the unit that has stopped because of it.</summary>
    private UnitState? FindEnded()
    {
        bool isEmpty = !Units.Any(unit => unit.HasProcesses);
        IEnumerable<UnitState> ended = Units.Where(unit =>
            unit.IsActive ? !unit.HasProcesses && (HasDaemon(unit) || (isEmpty && !History.Daemons.IsEmpty))
            : unit == Root || HasDaemon(unit) || (isEmpty && unit.ActiveState == "failed"));
        return ended.OrderBy(unit => unit.ActiveState != "failed").ThenBy(unit => unit.IsActive).FirstOrDefault();
    }

    private bool HasDaemon(UnitState unit) => History.Daemons.Contains(unit.Name) || History.HadProcesses.Contains(unit.Name);

    private UnitVerdict OfEnded(UnitState unit)
    {
        // A package's scripts stop its daemon and replace its files. They do not start a unit that is disabled.
        if (IsPackageManagerRunning && unit.ActiveState == "inactive" && !History.Progress.Exceeds(UnitTimeouts.Idle, Now))
        {
            return new UnitVerdict.Unsettled($"{unit.Name} is stopped while dpkg runs");
        }

        string reason = unit.IsActive ? $"{unit.Name} is active, but has no process left" : unit.Description;

        // A script that only configures something can leave a helper for a moment, and does so after every start.
        bool isDoubtful = Root.IsActive && unit.ActiveState != "failed" && History.Daemons.IsEmpty;
        bool cannotStart =
            unit.Result.Name == "start-limit-hit" || (unit.Result is { Name: "exit-code", Signal: 0 } && History.IsYoung(Now));
        return isDoubtful && History.FollowsShortRun ? new UnitVerdict.Impaired(reason) : new UnitVerdict.Ended(reason, cannotStart);
    }

    private UnitVerdict OfRunning() =>
        History.IsLooping(Now) ? new UnitVerdict.Unsettled($"systemd restarts {Root.Name} repeatedly{History.LastFailure.Suffix}")
        : Units.FirstOrDefault(unit => unit.ActiveState == "failed") is { } part ? new UnitVerdict.Impaired(part.Description)
        : new UnitVerdict.Working();
}
