using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Leases;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Crashing;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Updates the record of a service's newest operation, and reports each change to the schedulers.</summary>
internal sealed class OperationRecorder(
    SessionParts parts, SessionWork work, OperationStore store, FactStore facts, ActorRegistry actors, HeartbeatLoop heartbeats)
{
    /// <summary>Stores the result of an operation, and then publishes it.</summary>
    public void End(OperationEnded result)
    {
        OperationEnded answer = result with
        {
            EndedAt = parts.Clock.Now, CheckResult = actors.Find(result.Service)?.Checks?.Result, Facts = facts.After(result),
            TakenOverAt = store.Find(result.Service)?.Order.IsPrepared == true ? parts.TimeOfDay?.GetUtcNow() : null,
        };
        lock (work.Gate)
        {
            if (store.Find(answer.Service) is { } newest && newest.Order.Epoch == answer.Epoch)
            {
                store.Keep(newest with { Answer = answer, Facts = answer.Facts });
            }
        }

        parts.Logger.OperationEnded(answer.Action, answer.Service.Value, answer.Epoch, answer.Outcome, answer.Detail);
        parts.Bus.Publish(answer);
        parts.Crash.Reached(CrashPoints.Sent, nameof(OperationEnded));
    }

    public void SetLeftStopped(ServiceName service, ImmutableArray<string> resources)
    {
        lock (work.Gate)
        {
            if (store.Find(service) is not { } newest || newest.LeftStopped.SequenceEqual(resources))
            {
                return;
            }

            store.Keep(newest with { LeftStopped = resources });
        }

        heartbeats.TellAgain();
    }

    public void SetFrozen(IReadOnlyList<ServiceName> services, bool isFrozen)
    {
        foreach (ServiceName service in services)
        {
            lock (work.Gate)
            {
                if (!work.IsEnding && store.Find(service) is { } newest && newest.IsFrozen != isFrozen)
                {
                    store.Keep(newest with { IsFrozen = isFrozen });
                    heartbeats.TellSoon();
                }
            }
        }
    }
}
