using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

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
        NodeName node, NodeInspection response, IEnumerable<ServiceRecord> records)
    {
        ILookup<ServiceName, ResourceVerification> results = (response.Verifications ?? []).ToLookup(one => one.Service);
        ILookup<ServiceName, string> plain = (response.PlainUnits ?? []).ToLookup(one => one.Service, one => one.Unit);
        return from record in records
               where response.VerifiedServices?.Contains(record.Name) != false
               let failure = results[record.Name].FirstOrDefault(one => one.HasPassed == false)?.Reason
               // A node that lacks the units says nothing about them.
               let hasNewUnits = (plain.Contains(record.Name) || results.Contains(record.Name))
                   && !plain[record.Name].SequenceEqual(record.PlainUnits ?? [])
               where hasNewUnits || failure != record.FailsOn?.FirstOrDefault(known => known.Node == node)?.Reason
               select (record.Name, (ServiceEvent)new ServiceEvent.Verified(node, failure)
               {
                   PlainUnits = hasNewUnits ? [.. plain[record.Name]] : null,
               });
    }

    public static Decision OnVerified(Draft draft, ServiceEvent.Verified result)
    {
        IReadOnlyList<FailedVerification>? others = Without(draft.Next, result.Node);
        draft.Next = draft.Next with
        {
            FailsOn = result.Failure is { } reason ? [.. others ?? [], new(result.Node, reason)] : others,
            PlainUnits = result.PlainUnits is [] ? null : result.PlainUnits ?? draft.Next.PlainUnits,
        };
        return draft.Done($"{(result.Failure is null ? "no verification fails" : "its verification fails")} on {result.Node}");
    }

    public static IReadOnlyList<FailedVerification>? Without(ServiceRecord record, NodeName node) =>
        record.FailsOn?.Where(failure => failure.Node != node).ToImmutableList() is { IsEmpty: false } rest ? rest : null;

    /// <summary>Why a relocation needs force: its target fails, or it has none and every candidate does. Otherwise null.</summary>
    public static string? RefusalOf(ServiceSituation situation, NodeName? target)
    {
        ServiceRecord service = situation.Service;
        NodeName[] candidates = service.FailsOn is null ? [] : MoveTargets.Candidates(situation, target);
        return candidates is [var first, ..] && Array.TrueForAll(candidates, node => ReasonOn(service, node) is not null)
            ? $"its verification fails on {string.Join(" and ", candidates)}: {ReasonOn(service, first)}. "
                + "Repair that, or relocate it with --force (isForced in the API)"
            : null;
    }
}
