using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Core.Alerts;

/// <summary>Decides which alerts a stored event raises. Each method takes the details of one kind of event.</summary>
/// <remarks>An event is information. Its effect is a finding, whose incident has a severity.</remarks>
/// <param name="cluster">The cluster's name.</param>
/// <param name="source">The event.</param>
public sealed class AlertRules(string cluster, EventView source)
{
    private const string Info = "info";
    private const string Warning = "warning";
    private const string Critical = "critical";

    /// <summary>In ascending order.</summary>
    public static ImmutableArray<string> Severities { get; } = [Info, Warning, Critical];

    public static ImmutableArray<string> Kinds { get; } = ["service", "node", "fencing", "cluster"];

    /// <summary>Transitional states and the initial state of a new service raise no alert.</summary>
    public IEnumerable<AlertView> Of(ServiceTransitioned transition) => (transition.From, transition.To) switch
    {
        (_, ServiceState.Started) => [Alert("service", "started")],
        (_, ServiceState.Failed) => [Alert("service", "failed")],
        (ServiceState.Uninitialized, _) or (ServiceState.Recoverable, ServiceState.Recovering) => [],
        (_, ServiceState.Recoverable or ServiceState.Recovering) => [Alert("service", "recovering")],
        (_, ServiceState.Stopped) => [Alert("service", "stopped")],
        (_, ServiceState.Disabled) => [Alert("service", "disabled")],
        _ => [],
    };

    /// <summary>Every failed action, and each successful <c>off</c>.</summary>
    public IEnumerable<AlertView> Of(FenceAttempted attempt) => (attempt.Action, attempt.Outcome) switch
    {
        ("off", "done") => [Alert("fencing", "off")],
        (_, "failed" or "timedOut" or "unstartable") or ("status", "isOn") => [Alert("fencing", "failed")],
        _ => [],
    };

    /// <summary>Urgent numbered messages. Two copies and lost data are critical, because the damage outlasts any finding.</summary>
    public IEnumerable<AlertView> Of(MessageRaised message) => (CatalogueMessage)message.Number switch
    {
        CatalogueMessage.SecondCopyFound => [Alert("service", "stray", Critical)],
        CatalogueMessage.StrayCopyFound => [Alert("service", "stray")],
        CatalogueMessage.StrayCopyEnded => [Alert("service", "stray-ended")],
        CatalogueMessage.FenceRefuted or CatalogueMessage.AcknowledgementRefuted or CatalogueMessage.ArbiterWentBack =>
            [Alert("cluster", "message", Critical)],
        _ when MessageCatalogue.Find(message.Number) is [{ Severity: <= MessageSeverity.Critical }, ..] =>
            [Alert(message.Service is null ? "cluster" : "service", "message")],
        _ => [],
    };

    /// <summary>The beginning or the end of a problem of the control plane.</summary>
    public IEnumerable<AlertView> Of(ProblemEvent change)
    {
        AlertView alert = change switch
        {
            { HasEnded: true } => Alert("cluster", "restored"),
            { Problem.Kind: Redundancy.Problems.Node } => Alert("node", "lost"),
            _ => Alert("cluster", "degraded"),
        };
        return [alert with { Problem = change.Problem.Kind }];
    }

    /// <summary>A change of an incident.</summary>
    internal IEnumerable<AlertView> Of(FindingEvent change)
    {
        string kind = change.Finding switch
        {
            { Check: "service" or "timer" } => "service",
            { Check: "fencing" or "fence-proof" } or { Code: "fence-device" or "fence-failed" or "fence-waits" } => "fencing",
            _ => change.Finding.Node is null || change.Finding.Code?.StartsWith(FindingCodes.ControlPlane, StringComparison.Ordinal) == true
                ? "cluster" : "node",
        };
        AlertView alert = change.HasEnded ? Alert(kind, "resolved") : Alert(kind, "finding", change.Finding.Severity);
        return
        [
            alert with
            {
                Code = change.Finding.Code, Incident = change.Incident, Services = change.Services,
                FormerSeverity = change.HasEnded ? change.Finding.Severity : change.FormerSeverity,
            },
        ];
    }

    /// <summary>One alert for each node that changed, and one if quorum was lost or formed.</summary>
    public IEnumerable<AlertView> Of(MembershipChanged? before, MembershipChanged after)
    {
        List<AlertView> alerts = [.. after.Nodes.SelectMany(node => Of(before?.Nodes.FirstOrDefault(old => old.Name == node.Name), node))];
        if ((before?.IsQuorate ?? false) != after.IsQuorate)
        {
            AlertView alert = after.IsQuorate ? Alert("cluster", "quorate") : Alert("cluster", "inquorate");
            alerts.Add(alert with { Text = $"Cluster {cluster} is {alert.Event}: {after.Votes} votes, {after.VotesNeeded} needed" });
        }

        return alerts.Select((alert, index) => alert with { Id = $"{source.Id}-{index}" });
    }

    private IEnumerable<AlertView> Of(MemberNode? before, MemberNode node)
    {
        bool isChanged = before is null || before.State != node.State || before.Incarnation != node.Incarnation;
        if (isChanged && node.State != NodeState.Absent)
        {
            yield return About(node, node.State.ToString().ToLowerInvariant(), node.Reason);
        }

        if (node.State == NodeState.Online && Problems(node) is var problems && problems != Problems(isChanged ? null : before))
        {
            yield return problems.Length > 0 ? About(node, "unhealthy", problems) : About(node, "healthy", "");
        }

        if (node.IsFlapping != (before?.IsFlapping ?? false))
        {
            yield return Alert("node", node.IsFlapping ? "flapping" : "stable") with
            {
                Node = node.Name,
                Text = $"Node {node.Name} is {(node.IsFlapping ? $"flapping: {NodeFlapping.Reason}" : "no longer flapping")}",
            };
        }
    }

    private static string Problems(MemberNode? node) => string.Join("; ", (node?.Problems ?? []).Select(problem => problem.Reason));

    private AlertView About(MemberNode node, string state, string reason) => Alert("node", state) with
    {
        Node = node.Name,
        Text = $"Node {node.Name} {(node.State == NodeState.Left ? "has" : "is")} {state}{(reason.Length > 0 ? ": " : "")}{reason}",
    };

    private AlertView Alert(string kind, string name, string severity = Info) => new()
    {
        Id = $"{source.Id}-0",
        At = source.At,
        Cluster = cluster,
        Kind = kind,
        Event = name,
        Severity = severity,
        Service = source.Service,
        Node = source.Node,
        Text = source.Text,
    };
}
