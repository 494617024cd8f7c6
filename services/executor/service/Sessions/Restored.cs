using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Continues what an earlier executor of the incarnation left, from the operation store and the guard's journal.</summary>
internal static class Restored
{
    /// <summary>Starts the actors with their unfinished work. The journal replaces an operation record that is missing or older.</summary>
    public static void Resume(GuardHello hello, OperationStore store, ActorRegistry actors, BootClock clock)
    {
        foreach (JournalEntry entry in hello.Journal)
        {
            if (store.Find(entry.Service) is not { } known || known.Order.Epoch < entry.Epoch)
            {
                store.Put(From(entry, hello.Greeting.Node, hello.Greeting.Incarnation, clock.Now));
            }

            actors.GetOrStart(entry.Service, entry);
        }

        foreach (TakenOperation taken in store.All)
        {
            if (!TryCarryOn(taken, hello.Journal, actors.GetOrStart(taken.Order.Service)))
            {
                throw new InvariantViolation($"the queue of {taken.Order.Service} was full before its first operation");
            }
        }
    }

    /// <summary>The newest operation as the journal knows it; without an answer while the journal has none.</summary>
    private static TakenOperation From(JournalEntry entry, NodeName node, Incarnation incarnation, long now)
    {
        OperateService order = new()
        {
            Service = entry.Service,
            Epoch = entry.Epoch,
            Attempt = 1,
            Action = entry.Action,
            Node = node,
            Incarnation = incarnation,
            ConfigurationDigest = entry.ConfigurationDigest,
            ConfigurationVersion = entry.ConfigurationVersion,
        };
        return new TakenOperation(order, entry.Outcome is { } outcome ? Answers.To(order, ResultOf(entry, outcome)) with { EndedAt = now } : null);
    }

    /// <summary>True for a service whose start is journalled as done, whatever came after it that began nothing: a probe, a refused order.</summary>
    private static bool StartSucceeded(ImmutableArray<JournalEntry> journal, TakenOperation newest) =>
        journal.Any(entry => entry.Service == newest.Order.Service
            && entry is { Action: not (NodeAction.Stop or NodeAction.Receive), Outcome: OperationOutcome.Succeeded, IsStopProven: false });

    /// <summary>Has an actor go on with what its newest operation left; false when it took no work.</summary>
    private static bool TryCarryOn(TakenOperation taken, ImmutableArray<JournalEntry> journal, ServiceActor actor) => taken switch
    {
        { IsBusy: true } => actor.TryResume(taken.Order, taken.Trace),
        { Order.Action: NodeAction.Start or NodeAction.Condstart, Answer.Outcome: OperationOutcome.Succeeded } => actor.TryAdopt(),
        _ when actor.Service.MayRun && (taken.Order.Action == NodeAction.Migrate || StartSucceeded(journal, taken)) => actor.TryAdopt(),
        _ => true,
    };

    private static OperationResult ResultOf(JournalEntry entry, OperationOutcome outcome) => new()
    {
        Outcome = outcome,
        IsRunning = entry.IsStopProven ? false : outcome == OperationOutcome.Succeeded && entry.Action is not (NodeAction.Stop or NodeAction.Receive) ? true : null,
        Resource = entry.Resource,
        ExitCode = entry.ExitCode,
        Detail = entry.Detail,
    };
}
