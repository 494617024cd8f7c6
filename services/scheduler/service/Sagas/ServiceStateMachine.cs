using System.Reflection;
using MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Hosting.Sagas;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Sagas;

/// <summary>
/// Every change of a service passes through this machine. It defines which events count in each state and which transitions are legal.
/// <see cref="Lifecycle"/> chooses among them. The machine does no I/O: <see cref="ServiceTransitions"/> loads and commits.
/// </summary>
public sealed class ServiceStateMachine : MassTransitStateMachine<ServiceSaga>
{
    private readonly Dictionary<ServiceState, ServiceState[]> _transitions = [];

    public ServiceStateMachine()
    {
        InstanceState(saga => saga.CurrentState);
        Event(() => OperationReported, x => CorrelateReport(x, message => message.Service));
        Event(() => StatusFailed, x => CorrelateReport(x, message => message.Service));

        // Every state responds to a command, if only with a refusal.
        MethodInfo declare = new Action(DeclareCommand<EnableService>).Method.GetGenericMethodDefinition();
        foreach (Type message in CommandCatalogue.OfServices.Select(command => command.Message).Distinct())
        {
            declare.MakeGenericMethod(message).Invoke(this, null);
        }
        DuringAny(Decide(CommandPassedOn), Decide(PlanMade), Decide(OwnerEnded), Decide(DeadlineDue), Decide(InventoryReported));

        // Reports count at rest too: a probe can release a hold (rule S11). The core matches epoch and incarnation (rule S8).
        During([Starting, Stopping, Recoverable, Migrating, Failed, Stopped, Disabled, Recovering],
            Decide(OperationReported), Ignore(StatusFailed));
        During(Started, Decide(OperationReported), Decide(StatusFailed));
        During(Uninitialized, Ignore(OperationReported), Ignore(StatusFailed));

        Allow(Uninitialized, to: [Starting, Stopping, Stopped, Disabled]);
        Allow(Stopped, to: [Starting, Stopping, Recoverable, Disabled]);
        Allow(Starting, to: [Started, Stopping, Recoverable, Stopped]);
        Allow(Started, to: [Stopping, Recoverable, Migrating, Stopped, Disabled]);
        Allow(Stopping, to: [Stopped, Disabled, Recovering, Recoverable, Failed]);
        Allow(Recoverable, to: [Recovering, Stopping, Stopped, Disabled, Failed]);
        Allow(Recovering, to: [Starting, Stopping, Recoverable, Stopped, Disabled]);
        Allow(Failed, to: [Stopping, Recoverable, Recovering, Stopped, Disabled]);
        Allow(Disabled, to: [Starting, Stopping, Recoverable, Stopped]);
        Allow(Migrating, to: [Starting, Started, Stopping, Recoverable, Recovering, Stopped]);
    }

    public State Uninitialized { get; private set; } = null!;

    public State Stopped { get; private set; } = null!;

    public State Starting { get; private set; } = null!;

    public State Started { get; private set; } = null!;

    public State Stopping { get; private set; } = null!;

    public State Recoverable { get; private set; } = null!;

    public State Recovering { get; private set; } = null!;

    public State Failed { get; private set; } = null!;

    public State Disabled { get; private set; } = null!;

    public State Migrating { get; private set; } = null!;

    public Event<OperationEnded> OperationReported { get; private set; } = null!;

    public Event<ServiceStatusFailed> StatusFailed { get; private set; } = null!;

    // The remaining events have no message type, so MassTransit binds no exchange for them. Their data is in ServiceSaga.Inputs.
    public Event PlanMade { get; private set; } = null!;

    public Event OwnerEnded { get; private set; } = null!;

    public Event DeadlineDue { get; private set; } = null!;

    public Event InventoryReported { get; private set; } = null!;

    /// <summary>A member gets its part of a command for a whole clone.</summary>
    public Event CommandPassedOn { get; private set; } = null!;

    /// <summary>Raised by the machine itself for each state that a decision enters.</summary>
    public Event StateChosen { get; private set; } = null!;

    /// <summary>The states that may follow <paramref name="state"/>. A decision for any other parks the service.</summary>
    public IReadOnlyList<ServiceState> StatesAfter(ServiceState state) => _transitions[state];

    /// <summary>Raises an event that did not arrive as a message about one service.</summary>
    internal Task RaiseAsync(ServiceSaga saga, SagaInput input)
    {
        saga.Inputs = [input];
        BehaviorContext<ServiceSaga> context = LocalEventContext.For(this, saga);
        return input.Event is ServiceEvent.OperationEnded ended ? context.Raise(OperationReported, ended.Report) : context.Raise(input switch
        {
            { Plan: not null } or { Event: ServiceEvent.SuccessorChosen } => PlanMade,
            { Event: ServiceEvent.CommandReceived } => CommandPassedOn,
            { Event: ServiceEvent.OwnerEnded } => OwnerEnded,
            { Event: ServiceEvent.DeadlineDue } => DeadlineDue,
            { Event: ServiceEvent.InventoryReported or ServiceEvent.CopySearched or ServiceEvent.CopyReported } => InventoryReported,
            { Event: ServiceEvent.StraySurveyed or ServiceEvent.Verified or ServiceEvent.StartReported } => InventoryReported,
            _ => throw new ArgumentOutOfRangeException(nameof(input), input.Cause, "this event arrives on the bus"),
        });
    }

    private void Allow(State from, State[] to)
    {
        ServiceState[] values = [.. to.Select(state => Enum.Parse<ServiceState>(state.Name))];
        _transitions[Enum.Parse<ServiceState>(from.Name)] = values;
        foreach ((State state, ServiceState value) in to.Zip(values))
        {
            During(from, When(StateChosen, context => context.Saga.NextState == value).TransitionTo(state));
        }
    }

    private EventActivityBinder<ServiceSaga> Decide(Event trigger) => When(trigger).ThenAsync(DecideAsync);

    private EventActivityBinder<ServiceSaga, T> Decide<T>(Event<T> trigger) where T : class => When(trigger).ThenAsync(DecideAsync);

    private async Task DecideAsync(BehaviorContext<ServiceSaga> context)
    {
        ServiceSaga saga = context.Saga;
        foreach (SagaInput input in saga.Inputs)
        {
            Decision decision;
            try
            {
                decision = saga.Parked is not null ? Parking.DecideParked(saga, input)
                    : input.Event is { } cause ? Lifecycle.Decide(saga.Situation, cause)
                    : Lifecycle.Apply(saga.Situation, input.Plan!); // an input is an event or a plan
                await FollowAsync(context, decision);
            }
            catch (InvariantViolation broken)
            {
                saga.CurrentState = saga.Record.State.ToString();
                decision = Parking.Park(saga, input, broken.Message);
            }
            saga.Steps.Add(new SagaStep(input, saga.Record, decision));
            saga.Situation = saga.Situation with { Service = decision.Next };
        }
    }

    private async Task FollowAsync(BehaviorContext<ServiceSaga> context, Decision decision)
    {
        ServiceSaga saga = context.Saga;
        if (decision.Next.Epoch < saga.Record.Epoch)
        {
            // Executors refuse an epoch they have seen (rule S8).
            throw new InvariantViolation($"{saga.Record.Name}: epoch {decision.Next.Epoch} after {saga.Record.Epoch}");
        }
        foreach (ServiceState state in decision.Through.Select(passed => passed.State).Append(decision.Next.State))
        {
            saga.NextState = state;
            if (saga.CurrentState != state.ToString())
            {
                await context.Raise(StateChosen);
            }
            if (saga.CurrentState != state.ToString())
            {
                throw new InvariantViolation($"{saga.Record.Name}: illegal transition from {saga.CurrentState} to {state}");
            }
        }
    }

    /// <summary>Declares the event of a command's message, for which MassTransit binds an exchange.</summary>
    private void DeclareCommand<TCommand>() where TCommand : class, IServiceCommand =>
        DuringAny(Decide(Event<TCommand>($"{typeof(TCommand).Name}Requested", x =>
        {
            x.CorrelateById(context => ServiceStore.IdOf(context.Message.Service));
            x.OnMissingInstance(missing => missing.ExecuteAsync(async context =>
            {
                CloneAdmission clones = context.Services().GetRequiredService<CloneAdmission>();
                if (!await clones.TryAcceptAsync(context.UnitOfWork(), context.Message, context.CancellationToken))
                {
                    await UnknownService.AnswerAsync(context);
                }
            }));
        })));

    /// <summary>A report about a service that has no row concerns nothing: it is dropped.</summary>
    private static void CorrelateReport<TReport>(IEventCorrelationConfigurator<ServiceSaga, TReport> x, Func<TReport, ServiceName> service)
        where TReport : class
    {
        x.CorrelateById(context => ServiceStore.IdOf(service(context.Message)));
        x.OnMissingInstance(missing => missing.Discard());
    }
}
