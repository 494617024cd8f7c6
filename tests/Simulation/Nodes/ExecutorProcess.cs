using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Guard.Native;
using Quorate.Executor.Service;
using Quorate.Executor.Service.Configuration;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Telemetry;
using Quorate.Model.Configuration;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>Runs the shipped executor on a simulated machine.</summary>
internal sealed class ExecutorProcess : IHostApplicationLifetime, IConfigurationCache, ILogger<ExecutorLoop>
{
    private const int StartMin = 30;
    private const int StartMax = 150;

    private static readonly Instruments Instruments = new(new Meters(), "executor");

    private readonly NodeMachine _machine;
    private readonly World _world;
    private Action? _stop;
    private ExecutorDisk? _disk;

    public ExecutorProcess(NodeMachine machine, Life guard)
    {
        (_machine, _world) = (machine, machine.Cluster.World);
        Life = _world.NewProcess($"executor of {machine.Name}", machine.Host, machine.Life);
        Pipes = new GuardPipes(_world, guard, Life);
        _world.After(_world.Chance.Between(StartMin, StartMax), Life, () => _world.Begin(Life, RunAsync));
    }

    public Life Life { get; }

    public GuardPipes Pipes { get; }

    public NodeHealth Health => field ??= new(this);

    CancellationToken IHostApplicationLifetime.ApplicationStarted => default;

    CancellationToken IHostApplicationLifetime.ApplicationStopping => default;

    CancellationToken IHostApplicationLifetime.ApplicationStopped => default;

    /// <summary>True if it has accepted an operation at or above that epoch.</summary>
    public bool HasTaken(ServiceName service, long epoch) => _disk?.NewestOf(service)?.Order.Epoch >= epoch;

    public void Kill() => Exit(new ChildExit(null, Signal: 9));

    public void StopApplication() => _world.After(1, Life, () => _stop?.Invoke());

    public ConfigurationResult? Find(string digest) => new(_machine.Cluster.Configurations[digest], []);

    public ClusterConfiguration? FindLast(string first) => _machine.Cluster.Configuration;

    public Task<ConfigurationResult?> GetAsync(string digest, Action ask, CancellationToken cancellation) => Task.FromResult(Find(digest));

    public void Take(ConfigurationPublished published) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= (_world.IsTold ? LogLevel.Information : LogLevel.Error);

    /// <summary>Faults justify errors on a node, but no internal ones.</summary>
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        _world.Tell($"{Life}: {formatter(state, exception)}");
        if (exception is not null)
        {
            _world.Violate($"{Life}: {formatter(state, exception)} {exception}");
        }
    }

    private async Task RunAsync()
    {
        ExecutorLoop? loop = null;
        LeaseJudge judge = new(_machine, Life, () => loop?.Current);
        ExecutorNetwork network = new(_machine, Life, judge);
        ProcessClock clock = new(_machine, Life);
        SessionParts parts = new()
        {
            Settings = new ExecutorSettings { Node = _machine.Name, StateDirectory = "/proc/simulated" },
            Clock = clock,
            Boot = _machine.Boot,
            Disk = _disk = new ExecutorDisk(_machine, Life, judge),
            Guard = new GuardClient(Pipes, Pipes),
            Instruments = Instruments,
            Bus = network,
            Quorum = network,
            Health = Health,
            Configurations = this,
            Messages = new(_machine.Name, network, Instruments, clock, this),
            Crash = new NoCrashPoint(),
            Logger = this,
        };
        using CancellationTokenSource stopping = new();
        _stop = stopping.Cancel;
        await (loop = new ExecutorLoop(parts, this, this)).RunAsync(stopping.Token);
        Exit(new ChildExit(loop.ExitCode, null));
    }

    private void Exit(ChildExit exit)
    {
        if (!Life.IsDead)
        {
            _world.Kill(Life);
            Pipes.Exit(exit);
        }
    }

    private sealed class Meters : IMeterFactory
    {
        public Meter Create(MeterOptions options) => new(options);

        public void Dispose()
        {
        }
    }
}
