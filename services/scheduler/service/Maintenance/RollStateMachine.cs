using MassTransit;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Defines which events count in each state of a roll. <see cref="RollSteps"/> decides the steps.</summary>
internal sealed class RollStateMachine : MassTransitStateMachine<RollSaga>
{
    public RollStateMachine()
    {
        InstanceState(saga => saga.CurrentState);
        During(
            [Initial, Completed, Cancelled],
            Accept(StartRequested).TransitionTo(Running),
            Refuse(ResumeRequested, "no roll is paused"),
            Refuse(CancelRequested, "no roll is running or paused"),
            Ignore(Observed));
        During(
            Running,
            Refuse(StartRequested, "another roll is running; see quorate roll status"),
            Refuse(ResumeRequested, "the roll is running already"),
            Accept(CancelRequested).TransitionTo(Cancelled),
            Accept(Observed)
                .If(context => context.Saga.Proposal?.Outcome == RollOutcome.Pause, then => then.TransitionTo(Paused))
                .If(context => context.Saga.Proposal?.Outcome == RollOutcome.Complete, then => then.TransitionTo(Completed)));
        During(
            Paused,
            Refuse(StartRequested, "another roll is paused; run quorate roll resume, or quorate roll cancel"),
            Accept(ResumeRequested).TransitionTo(Running),
            Accept(CancelRequested).TransitionTo(Cancelled),
            Ignore(Observed));
    }

    // MassTransit sets these properties.
    public State Running { get; private set; } = null!;

    public State Paused { get; private set; } = null!;

    public State Completed { get; private set; } = null!;

    public State Cancelled { get; private set; } = null!;

    public Event StartRequested { get; private set; } = null!;

    public Event ResumeRequested { get; private set; } = null!;

    public Event CancelRequested { get; private set; } = null!;

    public Event Observed { get; private set; } = null!;

    public Task RaiseAsync(RollSaga saga, Event cause, RollDecision? proposal)
    {
        saga.Proposal = proposal;
        return LocalEventContext.For(this, saga).Raise(cause);
    }

    private EventActivityBinder<RollSaga> Accept(Event cause) =>
        When(cause).Then(context => context.Saga.Roll = context.Saga.Proposal?.Next);

    private EventActivityBinder<RollSaga> Refuse(Event cause, string reason) => When(cause).Then(context => context.Saga.Refusal = reason);
}
