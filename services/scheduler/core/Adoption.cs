using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core;

/// <summary>Takes over a copy of a service that runs outside cluster control. See <c>docs/adoption.md</c>.</summary>
internal static class Adoption
{
    /// <summary>Makes the copy's node the owner of a service that has none.</summary>
    public static void Begin(Draft draft, NodeName node, Incarnation incarnation)
    {
        draft.BeginStart(node, incarnation, $"it already runs on {node}; adopting it there", adopts: true);
        Flapping.Reset(draft);

        // Within its failover domain it stays, as after a relocation. Outside, the domain's members count as newly available.
        if (draft.Situation.Definition is { } definition
            && FailoverDomainScore.DomainOf(definition, draft.Situation.Configuration) is { } domain
            && domain.Members.All(member => member.Node != node))
        {
            draft.Next = draft.Next with { Newcomers = [.. domain.Members.Select(member => member.Node).Order()] };
        }
    }

    /// <summary>A refused adoption journaled nothing. It is not followed by a stop, which would end a healthy copy.</summary>
    public static void OnRefused(Draft draft, OperationEnded report)
    {
        draft.Next = draft.Next with { Owner = null, OwnerIncarnation = null, Pending = null, Newcomers = [] };
        SearchBeforeStart.Block(draft, $"{report.Node} could not adopt it: {report.Detail}");
    }

    /// <summary>Decides about a copy that a node reports after joining with <c>--adopt</c>, or after maintenance.</summary>
    public static Decision OnUnmanaged(Draft draft, ServiceEvent.CopyReported report)
    {
        ServiceRecord service = draft.Next;
        MembershipView membership = draft.Situation.Membership;
        if (membership is not { IsQuorate: true, IsMaintenance: false } || membership.OnlineIncarnation(report.Node) != report.Incarnation
            || draft.Situation.Definition is not { } definition || service is not { IsFrozen: false, Journey: null, IsIdle: true })
        {
            return draft.Done($"the copy on {report.Node} is left alone for now");
        }

        bool isNew = SearchBeforeStart.HasNeverRun(service);
        if (isNew && !definition.IsAutostart && service is { State: ServiceState.Disabled, OwedSearch: null or { AdoptsOnly: true } })
        {
            draft.Next = service with { Journey = new(Intent.Start), OwedSearch = new() { AdoptsOnly = true } };
            draft.SeekPlacement();
            return draft.Done($"it runs on {report.Node} although autostart is off; searching the other nodes");
        }

        if (service is { Owner: { } owner, OwnerIncarnation: { } incarnation } && owner != report.Node
            && SearchBeforeStart.HasGuest(definition))
        {
            draft.Next = service with { OwedSearch = new() { SeenOn = [.. (service.OwedSearch?.SeenOn ?? []).Union([report.Node])] } };
            SearchedService searched = new() { Service = service.Name, Epoch = service.Epoch };
            draft.Add(new Effect.Search(owner, incarnation, draft.Situation.Configuration.Digest, searched));
            return draft.Done($"the guest runs on {report.Node}; checking whether it has left {owner}");
        }

        bool isUnwanted = (service.Owner ?? service.Hold?.Node) is { } recorded
            ? recorded != report.Node
            : !isNew && service is { State: ServiceState.Disabled } or { AwaitsOperator: true };
        if (isUnwanted)
        {
            draft.Add(new Effect.StopStray(report.Node, report.Incarnation, service.Name));
        }

        return draft.Done(isUnwanted ? $"stopping the copy on {report.Node}" : $"the next start searches {report.Node}");
    }

    /// <summary>A guest on another node is a second copy only if the owner still runs it. Otherwise recovery adopts it.</summary>
    public static Decision OnOwnerSearched(Draft draft, ServiceEvent.CopySearched report)
    {
        ServiceRecord service = draft.Next;
        if (service is not { State: ServiceState.Started, IsFrozen: false, OwedSearch: { } owed } || !report.Finding.IsComplete
            || service.Owner != report.Node || service.OwnerIncarnation != report.Incarnation || service.Epoch != report.Finding.Epoch)
        {
            return draft.Done($"the finding of {report.Node} shows no second copy; ignored");
        }

        foreach (NodeName node in owed.SeenOn.Remove(report.Node))
        {
            if (draft.Situation.Membership.OnlineIncarnation(node) is { } incarnation)
            {
                draft.Add(new Effect.StopStray(node, incarnation, service.Name));
            }
        }

        draft.Next = service with { OwedSearch = null };
        return draft.Done($"the guest still runs on {report.Node}; stopping it on {string.Join(", ", owed.SeenOn)}");
    }
}
