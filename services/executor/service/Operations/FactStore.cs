using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;

namespace Quorate.Executor.Service.Operations;

/// <summary>Keeps the facts of each service with its newest operation, where they survive a restart of the executor.</summary>
/// <param name="store">The operations of this incarnation.</param>
/// <param name="gate">Serializes the writers of the store.</param>
/// <param name="find">Returns the state of a service. Only the facts of one that may run here can change.</param>
/// <param name="sendInventory">Reports changed facts. It is called with the gate held.</param>
internal sealed class FactStore(OperationStore store, Lock gate, Func<ServiceName, LocalService?> find, Action sendInventory)
{
    /// <inheritdoc cref="ResourceFacts.Of"/>
    public ImmutableSortedDictionary<string, string>? Of(ServiceName service, string resource) =>
        ResourceFacts.Of(store.Find(service)?.Facts, resource);

    /// <summary>The facts for a new operation. While the service may run here, this node's are newer than the scheduler's.</summary>
    public IReadOnlyList<ResourceFact>? For(OperateService order) =>
        (MayRun(order.RenamedFrom ?? order.Service) ? store.Find(order.RenamedFrom ?? order.Service)?.Facts : null) ?? order.Facts;

    /// <summary>The facts after an operation. A start or a completed change drops those of removed resources.</summary>
    public IReadOnlyList<ResourceFact>? After(OperationEnded result) =>
        result is { Action: NodeAction.Start or NodeAction.Condstart, Outcome: OperationOutcome.Succeeded }
        && find(result.Service)?.Running?.Tree is { } tree
            ? ResourceFacts.Within(store.Find(result.Service)?.Facts, tree)
            : store.Find(result.Service)?.Facts;

    /// <inheritdoc cref="ResourceFacts.Merge"/>
    public void Merge(ServiceName service, string resource, IEnumerable<KeyValuePair<string, string>> changes)
    {
        // Most checks change nothing, and need not wait for the gate.
        if (Merged() is not null)
        {
            lock (gate)
            {
                if (Merged() is { } next)
                {
                    store.Keep(next);

                    // The result of an operation carries the facts, so that many starts do not each cause an inventory.
                    if (!next.IsBusy)
                    {
                        sendInventory();
                    }
                }
            }
        }

        TakenOperation? Merged() => MayRun(service) && store.Find(service) is { } newest
            && ResourceFacts.Merge(newest.Facts, resource, changes) is var facts && !ReferenceEquals(facts, newest.Facts)
                ? newest with { Facts = facts } : null;
    }

    private bool MayRun(ServiceName service) => find(service) is { MayRun: true };
}
