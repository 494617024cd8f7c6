using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Health;

/// <summary>Keeps <see cref="ServiceRecord.Strays"/> current, and raises a message when a copy appears or ends.</summary>
internal static class StrayCopies
{
    public static Decision OnSurvey(Draft draft, ServiceEvent.StraySurveyed survey)
    {
        ServiceRecord service = draft.Next;
        if (draft.Situation.Membership.OnlineIncarnation(survey.Node) != survey.Incarnation)
        {
            return draft.Done($"{survey.Node} ({survey.Incarnation}) is not a member; its search is ignored");
        }

        List<KnownStray> strays = [];
        foreach (KnownStray known in service.Strays ?? [])
        {
            string? end = WhyIrrelevant(draft, known.Node) ?? (known.Node == survey.Node && survey.Running is [] ? "it has stopped" : null);
            if (end is null)
            {
                strays.Add(known);
            }
            else
            {
                draft.Raise(CatalogueMessage.StrayCopyEnded, service.Name.Value, known.Node.Value, end);
            }
        }

        if (survey.Running is [_, ..] && WhyIrrelevant(draft, survey.Node) is null)
        {
            Add(draft, strays, survey.Node, string.Join(", ", survey.Running.Select(found => found.Resource)));
            StopUnits(draft, survey.Node, survey.Incarnation, survey.Running);
        }

        if (!strays.SequenceEqual(service.Strays ?? []))
        {
            draft.Next = service with { Strays = strays.Count == 0 ? null : strays };
        }

        return draft.Done(Describe(draft.Next) ?? "no copy is known to run outside cluster control");
    }

    /// <summary>Names the copies; null if there are none. A copy that the cluster has adopted since its report does not count.</summary>
    public static string? Describe(ServiceRecord service) =>
        service.Strays?.Where(stray => !IsHost(service, stray.Node)).Select(stray => $"{stray.Node} ({stray.Resources})").ToArray()
            is [_, ..] copies ? $"a copy runs outside cluster control on {string.Join(" and ", copies)}" : null;

    /// <summary>The copy predates the unit's reservation, or its node was offline then.</summary>
    private static void StopUnits(Draft draft, NodeName node, Incarnation incarnation, IReadOnlyList<FoundResource> running)
    {
        if (draft.Next is { State: ServiceState.Started, IsFrozen: false } && !draft.Situation.Membership.IsMaintenance
            && draft.Situation.Definition is { } definition
            && new ExtraCopies(draft.Situation.Configuration, definition).CanStop(node, running))
        {
            draft.StopUnitsOn(node, incarnation);
        }
    }

    private static void Add(Draft draft, List<KnownStray> strays, NodeName node, string resources)
    {
        KnownStray? known = strays.Find(stray => stray.Node == node);
        strays.RemoveAll(stray => stray.Node == node);
        bool isSecond = known is { IsSecond: true } || draft.Next.State == ServiceState.Started || strays.Count > 0;
        if (known?.IsSecond != isSecond)
        {
            CatalogueMessage message = isSecond ? CatalogueMessage.SecondCopyFound : CatalogueMessage.StrayCopyFound;
            draft.Raise(message, draft.Next.Name.Value, node.Value, resources);
        }

        strays.Add(new(node, resources, isSecond));
        strays.Sort(static (left, right) => left.Node.CompareTo(right.Node));
    }

    private static string? WhyIrrelevant(Draft draft, NodeName node) =>
        draft.Situation.Definition is null ? "the service is no longer configured"
        : IsHost(draft.Next, node) ? "the cluster now manages the service there"
        : draft.Situation.Membership.Nodes.Any(member => member.Name == node && member.State is NodeState.Online or NodeState.Lost) ? null
        : "the node is offline and cannot be checked";

    /// <summary>A service that only searches before its start has an owner, but nothing has been started there.</summary>
    private static bool IsHost(ServiceRecord service, NodeName node) =>
        (service.Owner == node && service.Pending?.Search is null) || service.Hold?.Node == node || service.Receiver?.Node == node;
}
