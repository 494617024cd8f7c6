using Quorate.Contracts;
using Quorate.Model.Domains;
using Quorate.Scheduler.Core.Placement.Capacity;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Reasons;

/// <summary>Explains why no node can take a service.</summary>
internal static class NoNodeReason
{
    /// <summary>The reason, and the result for a command that waits.</summary>
    public static (ResultCode Result, string Reason) Of(ServiceContext context)
    {
        (ServiceRecord record, NodeScore[] legal) = (context.Record, [.. context.Scores.Where(score => score.Score > Score.Illegal)]);
        if (legal.Length == 0)
        {
            return (ResultCode.Domain, OfFailoverDomain(context));
        }

        string objections = Objections(context.Scores);
        if (context.Groups.NoteOf(record.Name) is { } note)
        {
            bool lacksOnlyRoom = legal.All(score => CapacityLedger.IsShortage(score.Objection));
            return (ResultCode.Depend, $"no node can take it: {(lacksOnlyRoom ? "" : $"{note}; ")}{objections}");
        }

        if (record.Hold is { } hold)
        {
            return (ResultCode.Fail, $"no node can take it: {objections}; disable it to retry the stop, "
                + $"or check {hold.Node} and confirm (quorate disable {record.Name} --confirm-stopped {hold.Node})");
        }

        bool isFirstAttempt = record.Journey?.Tried is null or [];
        if (isFirstAttempt && NodeRequirements.AppliesTo(context.Definition))
        {
            return (ResultCode.Depend, OfRequirements(context, objections));
        }

        ResultCode result = isFirstAttempt && LacksRoom(context) ? ResultCode.Depend
            : legal.All(score => NodeFilters.IsAboutExclusivity(score.Objection)) ? ResultCode.Exclusive : ResultCode.Fail;
        return (result, $"no node can take it: {objections}");
    }

    /// <summary>True if some node lacks only capacity.</summary>
    public static bool LacksRoom(ServiceContext context) => context.Scores.Any(score => CapacityLedger.IsShortage(score.Objection));

    /// <summary>Lists the nodes that have an objection.</summary>
    public static string Objections(this IEnumerable<NodeScore> scores) =>
        string.Join("; ", scores.Where(score => score.Objection is not null).Select(score => $"{score.Node}: {score.Objection}"));

    private static string OfFailoverDomain(ServiceContext context)
    {
        MembershipView membership = context.Membership;
        if (context.Definition.InClone?.Node is { } own)
        {
            return $"{own} {(membership.IsDrained(own) ? membership.WhyDrained(own) : membership.WhyUnhealthy(own) ?? "is not online")}";
        }

        FailoverDomain? domain = FailoverDomainScore.DomainOf(context.Definition, context.Configuration);
        string[] unhealthy = [.. context.Scores.Select(score => score.Node)
            .Where(node => membership.WhyUnhealthy(node) is not null && FailoverDomainScore.Allows(domain, node))
            .Select(node => $"{node} {membership.WhyUnhealthy(node)}")];
        return domain switch
        {
            _ when unhealthy.Length > 0 => $"no node can take it: {string.Join("; ", unhealthy)}",
            { IsRestricted: true } when domain.Members.Any(member => membership.IsOnline(member.Node)) =>
                "restricted domain unavailable: its online nodes are drained or shutting down",
            { IsRestricted: true } => "restricted domain unavailable: no node that may run it is online",
            _ when context.Scores.Any(score => membership.IsDrained(score.Node)) => "all online nodes are drained or shutting down",
            _ => "no node is online",
        };
    }

    /// <summary>A host that runs nowhere is named once, and not for each node.</summary>
    private static string OfRequirements(ServiceContext context, string objections) => context.Definition.Hosts
        .FirstOrDefault(needed => needed.Hosts.All(host => context.State.Find(host) is not { Owner: not null })) is { } missing
            ? $"it needs {missing.Target}, which is not started"
            : $"{(context.Definition.InClone is { IsRole: true } ? "no instance can be promoted" : "no node can take it")}: {objections}";
}
