using System.Globalization;
using System.Runtime.CompilerServices;
using Quorate.Contracts;

namespace Quorate.Tests.Simulation.Engine;

/// <summary>
/// True time and everything that is about to happen, on one thread. Shells are ordinary asynchronous code: each await is a point where
/// anything else may happen first, and where a process may die or stand still.
/// </summary>
internal sealed class World(ulong seed, Mutation mutation, bool hasSlowEvaluators, List<string>? transcript)
{
    private readonly PriorityQueue<Event, (long At, long Order)> _events = new();
    private readonly List<Event> _held = [];
    private int _thread = Environment.CurrentManagedThreadId;
    private long _order;

    public Chance Chance { get; init; } = new(seed);

    /// <summary>True milliseconds since the schedule began. No process sees them.</summary>
    public long Now { get; private set; }

    /// <summary>How many events have happened.</summary>
    public int Events { get; private set; }

    /// <summary>What must never happen and did; empty when all is well.</summary>
    public List<string> Violations { get; } = [];

    /// <summary>The least time between loading a situation and applying its plan.</summary>
    public int PlanningTime { get; set; }

    /// <summary>True when the replicas of this schedule take part in failsafe.</summary>
    public bool HasFailsafe { get; init; } = seed >= Schedule.FirstFailsafeSeed && !(Schedule.HasClones(seed) && seed % 2 == 0)
        && !(seed is >= Schedule.FirstEditSeed and < Schedule.FirstSuccessorSeed && seed % 3 == 0);

    /// <summary>True when the executors of this schedule respond to searches; otherwise they are of an older release.</summary>
    public bool HasSearch { get; init; } =
        seed is (>= Schedule.FirstSearchSeed and < Schedule.FirstFailsafeSeed) or >= Schedule.FirstSiteSeed || Schedule.HasClones(seed);

    /// <summary>True when the configuration has clones, and the guards can run them.</summary>
    public bool HasClones { get; init; } = Schedule.HasClones(seed);

    /// <summary>True when the replicas classify the fence devices as fabric devices.</summary>
    public bool HasFabric { get; init; } = seed < Schedule.FirstSiteSeed && seed % 3 != 0 && !Schedule.HasChangingTerms(seed);

    /// <summary>True where the lease time follows the configuration, and nodes with a fence device have a hardware watchdog.</summary>
    public bool HasChangingTerms { get; init; } = Schedule.HasChangingTerms(seed);

    /// <summary>True where services have several resources, and the configuration is stored in the database and edited.</summary>
    public bool HasEdits { get; init; } = Schedule.HasEdits(seed);

    /// <summary>True where the schedulers appoint successors.</summary>
    public bool HasSuccessors { get; init; } = seed >= Schedule.FirstSuccessorSeed;

    /// <summary>The servers of a pair have an alarm either always or never. Safety must not depend on it.</summary>
    public bool HasPairAlarm { get; init; } = seed % 3 != 1;

    public bool IsTold => transcript is not null;

    /// <summary>Called with each life that ended, so that its sessions and deliveries end too.</summary>
    public event Action<Life>? Died;

    public event Action<string>? Noted;

    /// <summary>True when this schedule runs with that rule broken.</summary>
    public bool Breaks(Mutation rule) => mutation.Includes(rule);

    /// <summary>True when evaluators take their time.</summary>
    public bool HasSlowEvaluators => hasSlowEvaluators;

    public void Tell([InterpolatedStringHandlerArgument("")] ref Telling line)
    {
        if (transcript is not null)
        {
            transcript.Add(string.Create(CultureInfo.InvariantCulture, $"{Now,8} ms  {line.ToText()}"));
        }
    }

    /// <summary>Something that an operator could observe. Scenarios compare these lines.</summary>
    public void Note(string line)
    {
        Noted?.Invoke(line);
        Tell($"{line}");
    }

    public void Violate(string violation)
    {
        Violations.Add(string.Create(CultureInfo.InvariantCulture, $"at {Now} ms: {violation}"));
        Tell($"VIOLATION {violation}");
    }

    /// <summary>Lets something happen later, unless that life has ended by then. Equal times happen in a random order.</summary>
    public Event After(long delay, Life? life, Action act) => Enqueue(delay, new Event(life, act));

    /// <summary>A process whose continuations are events of this world.</summary>
    public Life NewProcess(string name, Host host, Life? machine = null)
    {
        Life life = new(name, host, machine);
        life.Context = new ProcessContext(this, life);
        return life;
    }

    /// <summary>Waits; for ever when the life ends meanwhile.</summary>
    public Task Delay(long delay, Life life)
    {
        TaskCompletionSource done = new();
        After(delay, life, done.SetResult);
        return done.Task;
    }

    /// <summary>Begins a process: what it throws is either a broken invariant or a mistake of this simulation, and both are told.</summary>
    public void Begin(Life life, Func<Task> body) => After(0, life, () => body().ContinueWith(
        ended => Tell(life, ended.Exception?.InnerException),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default));

    public void Kill(Life life)
    {
        if (!life.IsDead)
        {
            life.Die();
            Died?.Invoke(life);
        }
    }

    /// <summary>Lets the calling thread run this world from now on.</summary>
    public void MoveToCurrentThread() => _thread = Environment.CurrentManagedThreadId;

    public void Pause(Life life) => life.Pause(true);

    public void Resume(Life life)
    {
        life.Pause(false);
        _held.FindAll(CanRun).ForEach(held => Enqueue(Chance.Between(0, 3), held));
        _held.RemoveAll(CanRun);

        static bool CanRun(Event held) => held.Life is not { IsPaused: true };
    }

    public void RunUntil(long instant)
    {
        bool isOver = false;
        After(instant - Now, null, () => isOver = true);
        while (!isOver)
        {
            Step();
        }
    }

    /// <summary>Runs until a condition holds or a rule is violated. False if the time ran out first.</summary>
    public bool RunUntil(Func<bool> isReached, int milliseconds)
    {
        const int Interval = 100;
        for (long deadline = Now + milliseconds; Violations.Count == 0 && !isReached(); RunUntil(Math.Min(Now + Interval, deadline)))
        {
            if (Now >= deadline)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The next event; false when nothing is left to happen.</summary>
    public bool Step()
    {
        if (!_events.TryDequeue(out Event? next, out (long At, long Order) when))
        {
            return false;
        }

        Now = when.At;
        if (next.Act is not { } act || next.Life is { IsDead: true })
        {
            return true;
        }

        if (next.Life is { IsPaused: true })
        {
            _held.Add(next);
            return true;
        }

        Events++;
        SynchronizationContext.SetSynchronizationContext(next.Life?.Context);
        act();
        SynchronizationContext.SetSynchronizationContext(null);
        return true;
    }

    private Event Enqueue(long delay, Event next)
    {
        if (_thread != Environment.CurrentManagedThreadId)
        {
            Violate($"{next.Life} continued on another thread, so this schedule is not deterministic: {Environment.StackTrace}");
            return next;
        }

        _events.Enqueue(next, (Now + delay, ((long)Chance.Below(4) << 40) + _order++));
        return next;
    }

    private void Tell(Life life, Exception? failure) => Violate(failure is InvariantViolation broken
        ? $"{life}: a core found its invariant broken: {broken.Message}"
        : $"{life}: {failure}");

    internal sealed class Event(Life? life, Action act)
    {
        public Life? Life => life;

        /// <summary>Null once cancelled.</summary>
        public Action? Act { get; private set; } = act;

        public void Cancel() => Act = null;
    }
}
