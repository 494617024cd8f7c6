using MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Service;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Consumers;
using Quorate.Scheduler.Service.Deadlines;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Placing;

/// <summary>Runs the real scheduler on the simulated store, bus and clock.</summary>
internal sealed class SchedulerReplica : IBusSender, IFailureMessages
{
    private const TaskCreationOptions Inline = TaskCreationOptions.None;

    private static readonly ServiceStateMachine Machine = new();
    private static readonly SchedulerTiming Timing = new(() => TimeSpan.FromSeconds(2));

    private readonly SimulatedCluster _cluster;
    private readonly World _world;
    private readonly SchedulerStore _store;
    private readonly ArbiterLooks _looks;
    private readonly DatabaseSpeed _speed;
    private readonly EvaluationSignals _signals;
    private readonly ServiceTransitions _transitions;
    private readonly ReportedEvents _reports;
    private readonly AttributeHub _attributes;
    private readonly Func<CancellationToken, Task>[] _loops;

    public SchedulerReplica(SimulatedCluster cluster, Host host)
    {
        (_cluster, _world) = (cluster, cluster.World);
        Life = new Life($"scheduler {cluster.SchedulerHosts.IndexOf(host) + 1}", host, cluster.Site?.MachineOf(host).Daemons);
        SimulatedTime time = new(_world, Life, () => cluster.WallOf(host));
        ConfigurationHolder configuration = new();
        configuration.Replace(cluster.Configuration);
        _speed = new DatabaseSpeed(Timing, time);
        OperationProgress progress = new(Timing, _speed, time, Inline);
        _store = new SchedulerStore(cluster, Life, configuration);
        _looks = new ArbiterLooks(this, new QuorateOptions(), time, Inline);
        _signals = new EvaluationSignals(time, Inline);
        _transitions = new ServiceTransitions(Machine, configuration, _looks, _signals, progress, _speed, time, Log<ServiceTransitions>());
        _reports = new ReportedEvents(new InventoryComparison(progress), _transitions, _looks, time, Log<ReportedEvents>());
        _attributes = new AttributeHub(_store, configuration, this, _signals, time, Log<AttributeHub>());

        // No alarm or notification reaches it, so the rare sweeps must find whatever another replica has left.
        Alarm alarm = new(time);
        alarm.Arm();
        Calm calm = new(alarm, time);
        PlanApplier applier = new(_store, _transitions, this, _looks, _signals);
        EvaluationLoader loader = new(configuration, new QuorateOptions { Successors = _world.HasSuccessors });
        _loops =
        [
            new Evaluator(_store, loader, _transitions, applier, this, _signals, _looks, _speed, Timing, calm, time, Log<Evaluator>())
                .RunAsync,
            new DeadlineTicker(_store, _transitions, _looks, progress, Timing, calm, time, Log<DeadlineTicker>()).RunAsync,
            new CommandSweep(_store, _looks, time, Log<CommandSweep>(), Inline).RunAsync,
            _ => cluster.SendOutboxAsync(Life),
        ];
    }

    public Life Life { get; }

    public void Start()
    {
        _world.Tell($"{Life}: starts, with version {_cluster.Configuration.Version} of the configuration");
        _cluster.Bus.Consume("scheduler", Life, ConsumeAsync);
        _cluster.Bus.Consume(SimulatedCluster.SeenQueueOf(Life.Host), Life, envelope =>
        {
            if (!_world.Breaks(Mutation.SchedulerForgets))
            {
                _speed.Note((ArbiterSeen)envelope.Message);
                _looks.Hear((ArbiterSeen)envelope.Message);
            }
            return Task.CompletedTask;
        });
        Array.ForEach(_loops, loop => _world.Begin(Life, () => loop(CancellationToken.None)));
    }

    /// <summary>Takes a command over HTTP: row and message commit together.</summary>
    public async Task AcceptAsync(IServiceCommand command)
    {
        try
        {
            await AcceptAsync(command, mayDecide: _cluster.Network.Connects(Life.Host, Host.Broker));
        }
        catch (DatabaseForgetsException)
        {
            await AcceptAsync(command, mayDecide: false);
        }
    }

    /// <summary>Takes an edit over HTTP. The other replicas find it with their next evaluation.</summary>
    public Task ApplyAsync(ClusterConfiguration basis, ClusterConfiguration next) => _store.RunAsync(async work =>
    {
        if (await work.Configurations.TryStoreAsync(basis, next))
        {
            work.OnCommitted(() =>
            {
                _world.Note($"version {next.Version} of the configuration is active");
                _store.Configuration.Replace(next);
                _signals.NeedSweep();
            });
        }
    });

    private Task AcceptAsync(IServiceCommand command, bool mayDecide) => _store.RunAsync(async work =>
    {
        // A restored database may have lost the edit that added the service.
        if (_cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(command.Service)) is null)
        {
            return;
        }

        OperationRow row = await work.AddCommandAsync(CommandIntake.RowOf(command, _cluster.WallOf(Life.Host)));
        if (!mayDecide || !await _transitions.TryDecideAtOnceAsync(work, command))
        {
            await work.PublishAsync(command, row.Service);
        }

        work.Wait = _world.Breaks(Mutation.AcceptedBeforeFlush) ? CommitWait.None : work.Wait;
        work.OnCommitted(() =>
        {
            _world.Tell($"{Life}: accepts {row.Command} {row.Service} {row.Node} as {row.RequestId}");
            if (_cluster.Store.Peek<CommandRow>(CommandRow.KeyOf(row.RequestId)) is null)
            {
                _world.Violate($"{row.RequestId} is acknowledged, and is not on disk");
            }
        });
    });

    public Task<bool> TryPublishAsync<T>(T message, CancellationToken cancellationToken = default) where T : class
    {
        if (message is RequestMembership request && _world.Breaks(Mutation.SchedulerForgets))
        {
            ArbiterPoint start = new() { Era = 0, Sequence = 0, Generation = 0 };
            _looks.Hear(
                new() { Replica = "", Era = 0, Sequence = 0, Generation = 0, Stored = start, IsTrusted = true, Look = request.Look });
        }
        return Task.FromResult(_cluster.Bus.Publish(Life.Host, new Envelope("quorum", message)));
    }

    Task<bool> IBusSender.TrySendAsync<T>(T message, string exchangeName, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task<SendOutcome> IBusSender.AskAsync<T>(T message, string exchangeName, CancellationToken cancellationToken)
    {
        string[] names = exchangeName.Split('.', '?');
        string queue = _cluster.QueueOf(new NodeName(names[1]), new Incarnation(names[2]));
        return Task.FromResult(_cluster.Bus.Publish(Life.Host, new Envelope(queue, message)) ? SendOutcome.Sent : SendOutcome.NoBroker);
    }

    // The transcript has these failures from the evaluator's log.
    public Task RaiseAsync(RowMoment moment, RowStep step, ServiceName service, Exception failure, CancellationToken ct) =>
        Task.CompletedTask;

    public Task RaiseAsync(CatalogueMessage message, ServiceName? service, string error, CancellationToken ct) => Task.CompletedTask;

    private static Task RaiseOnMachineAsync<T>(ServiceSaga saga, T message) where T : class =>
        LocalEventContext.For(Machine, saga).Raise(Machine.Events.OfType<Event<T>>().Single(), message);

    private TranscriptLogger<T> Log<T>() => new(_world, Life);

    private async Task ConsumeAsync(Envelope envelope)
    {
        if (envelope.IsSeen && !_world.Breaks(Mutation.InboxForgotten))
        {
            return;
        }
        object[] messages = [.. Carriers.Unwrap(envelope.Message)];
        if (messages[0] is AttributesReported changes)
        {
            await _attributes.ReceiveAsync(changes, CancellationToken.None);
        }
        try
        {
            await _store.RunAsync(work => envelope.Message switch
            {
                MembershipChanged membership => work.OfferMembershipAsync(membership, _signals.MembershipChanged),
                NodeInventory => _reports.RaiseAsync(work, messages),
                OperationEnded report => ConsumeAsync(work, report.Service, report),
                ServiceStatusFailed report => ConsumeAsync(work, report.Service, report),
                var command => ConsumeAsync(work, ((IServiceCommand)command).Service, command),
            });
            envelope.IsSeen = true;
        }
        catch (DatabaseForgetsException failure)
        {
            throw new StoreGoneException(failure.Message);
        }
    }

    /// <summary>Stands in for MassTransit's saga repository: load, raise, update.</summary>
    private async Task ConsumeAsync(SchedulerTransaction work, ServiceName service, object message)
    {
        if (await work.LockAsync([service]) is not [var stored])
        {
            return;
        }

        ServiceSaga saga = await _transitions.OpenAsync(work, stored, message, isExpired: false);
        await (Task)RaiseOnMachineAsync(saga, (dynamic)message);
        await _transitions.SaveAsync(work, [saga]);
    }
}
