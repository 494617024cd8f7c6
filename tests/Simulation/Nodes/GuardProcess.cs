using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Clones;
using Quorate.Executor.Guard.Session;
using Quorate.Executor.Guard.Watchdogs;
using Quorate.Hosting.Timing;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>Runs the shipped guard on a simulated machine.</summary>
internal sealed class GuardProcess : IGuardSystem
{
    private const int AlarmLateMax = 3;

    private readonly NodeMachine _machine;
    private readonly World _world;
    private Guard? _guard;

    public GuardProcess(NodeMachine machine)
    {
        (_machine, _world) = (machine, machine.Cluster.World);
        Life = _world.NewProcess($"guard of {machine.Name}", machine.Host, machine.Life);
        Clock = new ProcessClock(machine, Life);
        _world.Begin(Life, RunAsync);
    }

    public Life Life { get; }

    public BootClock Clock { get; }

    public GuardState? State => _guard?.State;

    public bool IsServing => State is { IsServing: true };

    /// <summary>The guard dies alone. Its executor and its agents continue.</summary>
    public void Die()
    {
        _world.Note($"{Life}: killed");
        Exit();
    }

    /// <summary>A shutdown signal. After the first the services are handed over, and after a second they are stopped.</summary>
    public void Terminate() => _world.After(1, Life, () => _guard?.HandOver("shutdown requested"));

    public Action<long> CreateAlarm(string name, Action expired)
    {
        World.Event? next = null;
        return Set;

        void Set(long instant)
        {
            next?.Cancel();
            next = instant == 0 ? null : _world.After(_machine.Until(instant) + _world.Chance.Between(1, AlarmLateMax), Life, expired);
        }
    }

    public string? Reboot()
    {
        if (_machine.Cluster.Site is { } site)
        {
            site.MachineOf(_machine.Host).Reset();
            return null;
        }

        _machine.SwitchOff("its guard reboots it");
        _machine.Cluster.SwitchOnLater(_machine);
        return null;
    }

    public void Abort(string message, Exception cause) => _world.Violate($"{Life}: {message}: {cause}");

    private async Task RunAsync()
    {
        string[] arguments =
        [
            "--state", "/simulated", "--node", _machine.Name.Value, "--stop-deadline", $"{SimulatedCluster.StopDeadline}",
            "--escalate", _machine.Cluster.IsSelfFencing ? "reboot" : "none", "--agents", "/", "--", "/executor",
        ];
        GuardOptions options = GuardOptions.Parse(arguments, out string problem) ?? throw new InvalidOperationException(problem);
        Log log = new((_, _, text) => _world.Tell($"{Life}: {text}"));
        GuardDisk disk = new(_machine, Life);
        SimulatedAgents agents = new(_machine, Life, Clock);
        CloneRunner NewRunner() => new(agents, _machine.Name, "/simulated/attributes.json", Clock);
        IResourceAgents runner = !_world.HasClones ? agents
            : _world.Breaks(Mutation.FailedPromotionForgotten) ? new ForgetfulRunner(NewRunner)
            : NewRunner();
        _guard = new Guard(new GuardParts(options, log, this, disk, disk, agents, runner));
        if (_machine.Watchdog is { } watchdog)
        {
            Feed(_guard.Use(watchdog, new WatchdogTrust(IsSelfFencing: true, Limitation: null)), watchdog);
        }

        ExecutorSupervisor supervisor = new(_guard, StartExecutor, agents, Clock, log);
        _guard.KillExecutor = supervisor.Kill;
        _guard.Start();
        await supervisor.KeepAsync();
        _guard.Settle();
        _world.Note($"{Life}: exits");
        Exit();
    }

    private void Feed(WatchdogFeeding feeding, SimulatedWatchdog watchdog)
    {
        feeding.FeedOnce();
        _ = _world.Breaks(Mutation.RideThroughUnenforced) && watchdog.Feed();
        _world.After((long)feeding.Interval.TotalMilliseconds, Life, () => Feed(feeding, watchdog));
    }

    private ExecutorChild StartExecutor()
    {
        ExecutorProcess executor = _machine.Executor = new ExecutorProcess(_machine, Life);
        return new ExecutorChild(Id: 0, executor.Pipes, executor.Pipes.Exited, executor.Kill);
    }

    private void Exit()
    {
        _world.Kill(Life);
        _machine.Executor?.Pipes.EndWriting();
    }
}

internal sealed class ProcessClock(NodeMachine machine, Life life) : BootClock
{
    private readonly SimulatedTime _time =
        new(machine.Cluster.World, life, () => machine.Cluster.WallOf(machine.Host), () => machine.Clock, machine.Rate);

    public override long Now => machine.Clock;

    public override long TimestampFrequency => _time.TimestampFrequency;

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => _time.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _time.CreateTimer(callback, state, dueTime, period);
}
