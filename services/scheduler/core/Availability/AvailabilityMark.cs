using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core.Availability;

/// <summary>From this time on, a service is in this condition, until its next mark (decision 0068).</summary>
internal sealed record AvailabilityMark(string Kind, DateTimeOffset At, string Cause)
{
    public const string Works = "works";
    public const string Planned = "planned";
    public const string Unplanned = "unplanned";
    public const string Unknown = "unknown";

    /// <summary>It has been added, and has not run yet.</summary>
    public const string New = "new";

    /// <summary>The mark for one decision; null if the condition is unchanged.</summary>
    /// <param name="before">The record before it.</param>
    /// <param name="next">The record after it.</param>
    /// <param name="situation">What it was made in.</param>
    /// <param name="cause">The event that was decided.</param>
    public static AvailabilityMark? Of(ServiceRecord before, ServiceRecord next, ServiceSituation situation, ServiceEvent? cause)
    {
        bool isAsked = situation.Definition is { } definition && ResourceOrder.Start(definition.Tree).Any(RequestCheck.Is);
        DateTimeOffset now = situation.Now;
        if (before.State == ServiceState.Uninitialized)
        {
            return next.State == before.State ? null : new(New, now, "");
        }

        if (Serves(next, isAsked) && !Serves(before, isAsked))
        {
            // The first checks end some seconds after the start. They only confirm it, or the first request that passed.
            long? after = !isAsked ? 0 : (cause as ServiceEvent.InventoryReported)?.Entry?.ServedAfterMilliseconds;
            bool isFirstRun = isAsked ? !(before.Checks?.FailedAt > next.Since) : before.Checks?.FailedAt <= next.Since;
            DateTimeOffset? served = isFirstRun ? next.Since + LengthOf(after) : null;
            return new(Works, served < now ? served.Value : now, "");
        }

        if (OfLoss(before, next, situation) is { } loss)
        {
            return loss;
        }

        if (HasFailed(next) && (!HasFailed(before) || next.Checks?.FailedAt != before.Checks?.FailedAt))
        {
            DateTimeOffset evidence = now - LengthOf((cause as ServiceEvent.StatusFailed)?.Report.WorkedMillisecondsAgo) ?? now;
            return new(
                next.IsFrozen ? Planned : Unplanned, evidence > before.Since ? evidence : before.Since, next.Checks?.Cause ?? next.Reason);
        }

        bool isSwitchedOff = next is { IsSwitchedOff: true, DisabledFor: null } && before is not { IsSwitchedOff: true, DisabledFor: null };
        return (Runs(before) && !Runs(next)) || isSwitchedOff ? new(Planned, now, next.Reason) : null;
    }

    /// <summary>The mark that corrects the last one, after decisions that left none; null if it is right.</summary>
    public static AvailabilityMark? Correction(ServiceRecord record, string? last, DateTimeOffset now) => (Runs(record), last) switch
    {
        (true, not Works) => new(Works, now, ""),
        (false, null or Works) when record.State != ServiceState.Uninitialized =>
            new(HasFailed(record) ? Unplanned : Planned, now, record.Reason),
        _ => null,
    };

    private static TimeSpan? LengthOf(long? milliseconds) =>
        milliseconds is { } reported ? TimeSpan.FromMilliseconds(Math.Clamp(reported, 0, int.MaxValue)) : null;

    private static bool Runs(ServiceRecord record) =>
        record is { State: ServiceState.Started or ServiceState.Migrating, FailedResource: null }
        && record.Checks?.Result != CheckResult.Failed;

    private static bool Serves(ServiceRecord record, bool isAsked) => Runs(record) && !(isAsked && record.AwaitsCheck);

    private static bool HasFailed(ServiceRecord record) => record
        is { State: ServiceState.Failed } or { FailedResource: not null } or { Checks.Result: CheckResult.Failed }
        or { DisabledFor: not null } or { StartFailures: > 0, State: not (ServiceState.Started or ServiceState.Migrating) };

    /// <summary>A node is found lost one lease time after its last heartbeat.</summary>
    private static AvailabilityMark? OfLoss(ServiceRecord before, ServiceRecord next, ServiceSituation situation)
    {
        if (before is not { Owner: { } owner, OwnerIncarnation: { } incarnation } || next.OwnerIncarnation == incarnation || Runs(next)
            || situation.Membership.Of(owner, incarnation, before.Generation) != OwnerStanding.Ended
            || situation.Membership.Nodes.FirstOrDefault(member => member.Name == owner) is not { State: not NodeState.Left } node)
        {
            return null;
        }

        DateTimeOffset found = node.Losses is [.., var loss] && loss > before.Since ? loss : node.Since;
        DateTimeOffset evidence = found - situation.Configuration.Quorum.Token.GetValueOrDefault();
        return new(Unplanned, evidence > before.Since ? evidence : before.Since, $"its node {owner} was lost");
    }
}
