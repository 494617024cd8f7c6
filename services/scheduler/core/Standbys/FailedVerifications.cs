using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Standbys;

/// <summary>A service's verification command fails on a standby.</summary>
internal sealed record FailedVerification(NodeName Node, string Reason);

/// <summary>Keeps <see cref="ServiceRecord.FailsOn"/> current. Such a node is chosen last, and only for a move that is needed.</summary>
internal static class FailedVerifications
{
    /// <summary>The <see cref="ServiceEvent.CommandReceived.Argument"/> of a forced relocation.</summary>
    public const string Force = "force";

    public static string? ReasonOn(ServiceRecord record, NodeName node) =>
        record.FailsOn is { } failures && record.Owner != node ? failures.FirstOrDefault(failure => failure.Node == node)?.Reason : null;

    public static string? Objection(ServiceRecord record, NodeName node) =>
        ReasonOn(record, node) is { } reason ? $"its verification fails there: {reason}" : null;

    /// <summary>The events for the services whose record disagrees with the results of a node.</summary>
    public static IEnumerable<(ServiceName, ServiceEvent)> EventsOf(
        NodeName node, IEnumerable<ResourceVerification> results, IEnumerable<ServiceRecord> records)
    {
        ILookup<ServiceName, string> failures =
            results.Where(one => one.HasPassed == false).ToLookup(one => one.Service, one => one.Reason);
        return from record in records
               let failure = failures[record.Name].FirstOrDefault()
               where failure != record.FailsOn?.FirstOrDefault(known => known.Node == node)?.Reason
               select (record.Name, (ServiceEvent)new ServiceEvent.Verified(node, failure));
    }

    public static Decision OnVerified(Draft draft, ServiceEvent.Verified result)
    {
        IReadOnlyList<FailedVerification>? others = Without(draft.Next, result.Node);
        draft.Next = draft.Next with { FailsOn = result.Failure is { } reason ? [.. others ?? [], new(result.Node, reason)] : others };
        return draft.Done($"its verification {(result.Failure is null ? "no longer fails" : "fails")} on {result.Node}");
    }

    public static IReadOnlyList<FailedVerification>? Without(ServiceRecord record, NodeName node) =>
        record.FailsOn?.Where(failure => failure.Node != node).ToImmutableList() is { IsEmpty: false } rest ? rest : null;

    /// <summary>Why a relocation needs force: its target fails, or it has none and every candidate does. Otherwise null.</summary>
    public static string? RefusalOf(ServiceSituation situation, NodeName? target)
    {
        if (situation is not { Service: { FailsOn: not null } service, Definition: { } definition })
        {
            return null;
        }

        NodeName[] candidates = target is { } named ? [named] :
        [
            .. situation.Membership.Nodes.Select(node => node.Name).Where(node => node != service.Owner
                && FailoverDomainScore.Of(node, definition, situation.Configuration, situation.Membership, service) != Score.Illegal
                && NodeBans.Find(service, node, situation.Now) is null),
        ];
        return candidates is [var first, ..] && Array.TrueForAll(candidates, node => ReasonOn(service, node) is not null)
            ? $"its verification fails on {string.Join(" and ", candidates)}: {ReasonOn(service, first)}. "
                + "Repair that and run quorate doctor, or relocate it with --force (isForced in the API)"
            : null;
    }
}
