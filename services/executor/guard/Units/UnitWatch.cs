using Quorate.Executor.Core.Units;
using Tmds.DBus.Protocol;

namespace Quorate.Executor.Guard.Units;

/// <summary>Follows systemd's signals for the units that run here, keeps their histories, and requests a check after a change.</summary>
/// <remarks>
/// A signal only says when to check. After one request there is no other until that check begins, which bounds their number.
/// </remarks>
internal sealed class UnitWatch
{
    /// <summary>systemd reports one change in several signals.</summary>
    private static readonly TimeSpan Coalescing = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Watched> _units = [];

    public UnitWatch(SystemdConnection connection)
    {
        connection.PropertiesChanged += OnSignal;
        connection.Lost += OnLost;
    }

    /// <summary>Receives the name of a unit, as its resource spells it.</summary>
    public Action<string> Changed { get; set; } = static _ => { };

    private static long Now => Environment.TickCount64;

    /// <summary>Begins a new history, at the end of a start.</summary>
    public void Begin(string unit)
    {
        lock (_gate)
        {
            Watched watched = Find(unit);
            watched.History = new(Now) { Daemons = watched.History.Daemons, FollowsShortRun = watched.HasEndedEarly };
        }
    }

    /// <summary>Ignores the unit's signals until its next check.</summary>
    public void End(string unit)
    {
        lock (_gate)
        {
            if (_units.TryGetValue(unit, out Watched? watched))
            {
                watched.IsArmed = false;
                watched.Members.Clear();
            }
        }
    }

    /// <summary>Call this before the states are read, so that no later change is missed.</summary>
    public void Arm(string unit)
    {
        lock (_gate)
        {
            Find(unit).IsArmed = true;
        }
    }

    /// <summary>Adds the states to the unit's history, and decides.</summary>
    /// <param name="unit">As its resource spells it.</param>
    /// <param name="required">The result of <see cref="UnitGraph.RequiredAsync"/>.</param>
    /// <param name="daemons">The units that earlier owners have found to be daemons.</param>
    /// <param name="decide">Completes the judgement.</param>
    public (UnitVerdict Verdict, UnitHistory History) Judge(
        string unit, List<UnitState> required, string[] daemons, Func<UnitJudgement, UnitVerdict> decide)
    {
        lock (_gate)
        {
            Watched watched = Find(unit);
            UnitHistory history = watched.History = (watched.History with { Daemons = watched.History.Daemons.Union(daemons) })
                .AfterCheck(required, Now);
            UnitVerdict verdict = decide(new(required, history, Now));
            watched.HasEndedEarly = verdict is not UnitVerdict.Working && required[0].IsActive && history.Daemons.IsEmpty;

            // The job of a timer is not required, but its runs must be noticed. A unit that is new here may have changed unseen.
            int known = watched.Members.Count;
            foreach (string name in required.Select(member => member.Name).Concat(required[0].Triggers))
            {
                watched.Members.TryAdd(SystemdClient.PathOf(name), new(IsRequired: required.Exists(member => member.Name == name)));
            }

            if (watched.Members.Count > known)
            {
                Request(unit, watched);
            }

            return (verdict, history);
        }
    }

    /// <summary>Requests a check after a pause, for a change that systemd does not report.</summary>
    public void CheckAfter(string unit, TimeSpan pause)
    {
        lock (_gate)
        {
            Watched watched = Find(unit);
            watched.Recheck = watched.Recheck.IsCompleted ? RecheckAsync() : watched.Recheck;

            async Task RecheckAsync()
            {
                await Task.Delay(pause);
                lock (_gate)
                {
                    Request(unit, watched);
                }
            }
        }
    }

    private Watched Find(string unit) => _units.TryGetValue(unit, out Watched? known) ? known : _units[unit] = new() { History = new(Now) };

    private void OnSignal(string path, Dictionary<string, VariantValue> values)
    {
        UnitProperties changed = new(values);
        lock (_gate)
        {
            foreach ((string unit, Watched watched) in _units)
            {
                if (watched.Members.GetValueOrDefault(path) is not { } before)
                {
                    continue;
                }

                // Daemons change other properties, such as their status text, all the time.
                Member after = watched.Members[path] = before with
                {
                    State = changed.Text("SubState") is [_, ..] state ? $"{state} {changed.HasJob}" : before.State,
                    HasFailed = changed.Result?.IsFailure ?? before.HasFailed,
                };
                if (changed.Result is { IsFailure: true } failure && before is { IsRequired: true, HasFailed: false })
                {
                    watched.History = watched.History.AfterFailure(failure, Now);
                }

                if (after != before)
                {
                    Request(unit, watched);
                }
            }
        }
    }

    private void OnLost()
    {
        lock (_gate)
        {
            foreach ((string unit, Watched watched) in _units)
            {
                Request(unit, watched);
            }
        }
    }

    private void Request(string unit, Watched watched)
    {
        if (watched.IsArmed)
        {
            watched.IsArmed = false;
            _ = Task.Delay(Coalescing).ContinueWith(_ => Changed(unit), TaskScheduler.Default);
        }
    }

    private sealed record Member(bool IsRequired, string State = "", bool HasFailed = false);

    private sealed class Watched
    {
        public required UnitHistory History { get; set; }

        /// <summary>By the path of their objects.</summary>
        public Dictionary<string, Member> Members { get; } = [];

        public Task Recheck { get; set; } = Task.CompletedTask;

        public bool IsArmed { get; set; }

        public bool HasEndedEarly { get; set; }
    }
}
