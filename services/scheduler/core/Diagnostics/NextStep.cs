using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Fencing;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>What the cluster does next with a service, and what an operator can do.</summary>
internal sealed record NextStep(string Text, params IReadOnlyList<RemedyView> Remedies)
{
    public DateTimeOffset? At { get; init; }

    public static NextStep Of(ServiceRecord record, ClusterView cluster, string? action)
    {
        string name = ShellWord.Of(record.Name);
        return Blocked(record, cluster, name) ?? OnNode(record, cluster, name, action) ?? Stopped(record, cluster, name);
    }

    public static RemedyView Remedy(string arguments, string purpose) => new() { Command = $"quorate {arguments}", Purpose = purpose };

    private static NextStep? Blocked(ServiceRecord record, ClusterView cluster, string name) => record switch
    {
        _ when cluster.Services.Any(service => service.Name == record.Name && service.Flags.Contains("parked")) =>
            new("Nothing: the service is quarantined after an internal error.", Remedy($"unpark {name}", "after checking where it runs")),
        _ when !cluster.IsQuorate => new("Nothing starts until the cluster has quorum.", Remedy("status", "find the missing nodes")),
        _ when cluster.Freshness == Freshness.Stale =>
            new("Unknown until a quorum replica confirms the state.", Remedy("status", "check the control plane")),
        { IsFrozen: true } => new("No recovery while the service is frozen.", Remedy($"unfreeze {name}", "resume recovery")),
        { Pending: null, State: not (ServiceState.Disabled or ServiceState.Failed) } when cluster.IsMaintenance =>
            new("No recovery during maintenance.", Remedy("maintenance off", "resume recovery")),
        { Owner: { } owner } when record.Pending is { AwaitsFencing: true }
            || cluster.Nodes.Any(node => node.Name == owner && node.State == NodeState.Lost) => new(
                $"Recovery begins when {owner} has been fenced."
                + (AcknowledgementRisk.Of(owner, cluster) is { } risk ? $" {risk}." : ""),
                Remedy("fence log", "show the fencing attempts"),
                Remedy($"fence ack {ShellWord.Of(owner)}", "only if the node is powered off")),
        _ => null,
    };

    private static NextStep? OnNode(ServiceRecord record, ClusterView cluster, string name, string? action) => record switch
    {
        { Hold: { } hold, State: ServiceState.Failed or ServiceState.Disabled or ServiceState.Stopped } => new(
            $"The service may still run on {hold.Node}, so no other node starts it."
            + (record.IsRetryingStop || StopRetry.IsScheduled(record) ? " The stop is repeated until it succeeds." : ""),
            Remedy($"disable {name}", "retry the stop, then enable the service"),
            Remedy($"disable {name} --confirm-stopped {ShellWord.Of(hold.Node)}", "only if it is stopped there"))
        {
            At = StopRetry.IsScheduled(record) ? hold.ProbeAt : null,
        },
        { State: ServiceState.Failed } =>
            new("Nothing until an operator acts.", Remedy($"disable {name}", "clear the failure, then enable the service")),
        { Pending.Search: not null } => new("Waiting for the online nodes to report whether the service already runs."),
        { Pending: { AwaitedDependents: { } awaited } stop } =>
            new($"The stop on {stop.Node} begins after that of {awaited}, or when the time for that is up.") { At = stop.Deadline },
        { Pending: { Action: not NodeAction.Probe } pending } => new(
            $"Waiting for the {pending.Action.ToString().ToLowerInvariant()} operation on {pending.Node}.",
            Remedy($"status {name} --watch", "follow each resource")),
        { State: ServiceState.Started, FailedMigration.Rounds: > 0, Owner: { } owner } => new(
            $"The guest keeps running on {owner}, and its migration will be retried.",
            cluster.Nodes.Any(node => node.Name == owner && node.IsDrained)
                ? Remedy($"drain {ShellWord.Of(owner)} --allow-restart", "restart it on another node if it still cannot migrate")
                : Remedy($"relocate {name}", "restart it on another node"))
        {
            At = record.RetryAt,
        },
        { State: ServiceState.Started } when action is "relocate" or "replace" or "condstop" => new(
            $"The service keeps running on {record.Owner} until its turn to {(action == "relocate" ? "move" : "restart")}.",
            Remedy("status", "show the services that are moving or have failed to start")),
        { State: ServiceState.Started, IsPartial: true, LeftStopped.IsEmpty: false } => new(
            $"The service keeps running without {string.Join(", ", record.LeftStopped)}.",
            Remedy($"convalesce {name}", "start it again, after fixing the cause on the node"),
            Remedy("config edit", "correct or remove the resource")),
        { State: ServiceState.Started, IsPartial: true } =>
            new("The service keeps running without its failed non-critical resources.", Remedy($"convalesce {name}", "start them again")),
        { State: ServiceState.Started } => new($"The service keeps running on {record.Owner}."),
        _ => null,
    };

    private static NextStep Stopped(ServiceRecord record, ClusterView cluster, string name) => record switch
    {
        { IncompleteReason: not null, RetryAt: null } =>
            new("The service cannot be enabled until its definition is corrected.", Remedy("config show", "show the configuration")),
        _ when cluster.IsLocked => new("Nothing starts while the cluster is locked.", Remedy("unlock", "allow starts")),
        { State: ServiceState.Disabled, DisabledFor: not null } => new(
            "Nothing until the service is enabled.", Remedy($"enable {name}", "start it"), Remedy($"disable {name}", "leave it off")),
        { State: ServiceState.Disabled } or { AwaitsOperator: true } =>
            new("Nothing until the service is enabled.", Remedy($"enable {name}", "start it")),
        { AwaitsTransition: true } => new("The service starts when a node joins or leaves.", Remedy($"enable {name}", "start it now")),
        { RetryAt: { } at } => new(
            record.OwedSearch is null ? "The start will be retried." : "The search for running copies will be repeated.",
            Remedy($"enable {name}", "retry now, after fixing the cause"),
            Remedy($"disable {name}", "stop retrying"))
        {
            At = at,
        },
        _ when cluster.Nodes.Where(each => each.State == NodeState.Online).ToArray() is [{ IsHandingOver: false } node, ..] online
            && online.All(each => each.IsDrained) =>
            new("Nothing starts while all online nodes are drained.", Remedy($"undrain {ShellWord.Of(node.Name)}", "let it run services")),
        _ => new("The service starts when a node is eligible and its dependencies run.", Remedy("status", "show nodes and services")),
    };
}
