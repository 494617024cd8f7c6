using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Operations;
using Quorate.Model.Clones;

namespace Quorate.Executor.Service.Clones;

/// <summary>Checks the instances of clones on this node, and publishes what it finds.</summary>
internal sealed class LocalInstances(AttributeExchange exchange, IReadOnlyDictionary<ServiceName, ServiceActor> actors, GuardClient guard)
{
    public ServiceActor? InstanceOf(CloneContext clone) => actors.GetValueOrDefault(CloneMember.InstanceOf(clone.Name, exchange.View.Node));

    public ServiceActor? RoleOf(CloneContext clone) => actors.GetValueOrDefault(CloneMember.RoleOf(clone.Name));

    /// <summary>The monitor of a resource's instance; null unless that may run here.</summary>
    public CloneStep? Find(string id, CancellationToken cancellation) => (
        from actor in actors
        where actor.Key.Type == CloneMember.CloneType
        from run in actor.Value.Service.Running?.Monitor ?? []
        select run.InClone is { } clone && CloneRuns.IdOf(run) == id ? new CloneStep(actor.Key, run, clone, cancellation) : null)
        .FirstOrDefault(step => step is not null);

    public Task<AgentResult> RunAsync(CloneStep step, AgentInvocation run) => guard.RunAsync(step.Service, run, step.Cancellation);

    /// <summary>Runs the monitor of the step's service.</summary>
    public async Task<AgentResult> CheckAsync(CloneStep step)
    {
        bool HasRole() => RoleOf(step.InClone) is { Service.MayRun: true };
        bool hadRole = HasRole();
        AgentResult result =
            await RunAsync(step, step.Run.Action == CloneRuns.Monitor ? step.Run : CloneRuns.As(step.Run, CloneRuns.Monitor));
        (bool hasRole, ServiceActor? instance) = (hadRole || HasRole(), InstanceOf(step.InClone));
        AgentResult seen = !step.InClone.IsPromotable && CloneRuns.IsPromoted(result) ? CloneRuns.Exit(OcfExitCode.Success) : result;
        exchange.Update(attributes => step.InClone.IsRole && instance is not { Service.MayRun: true } ? attributes
            : attributes.AfterCheck(step.Id, seen, hasRole, instance is { Service.IsStarted: true }));
        return result;
    }

    /// <summary>Lets the service that is not as it should be report that now, and not at its next periodic check.</summary>
    public void ReportTrouble(CloneStep step)
    {
        LocalAttributes view = exchange.View;
        (ServiceActor? actor, string expected) = RoleOf(step.InClone) is { Service.IsStarted: true } role
            ? (role, InstanceStates.Promoted) : (InstanceOf(step.InClone), InstanceStates.Started);
        if (view.HasFailed(view.Node, step.Id) || view.StateOf(view.Node, step.Id) != expected)
        {
            _ = actor?.TryProbeAgain();
        }
    }
}

/// <summary>One action of a service on a resource in a clone.</summary>
internal sealed record CloneStep(ServiceName Service, AgentInvocation Run, CloneContext InClone, CancellationToken Cancellation)
{
    public string Id => CloneRuns.IdOf(Run);
}
