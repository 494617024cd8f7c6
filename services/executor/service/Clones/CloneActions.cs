using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Timing;
using Quorate.Model.Clones;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Clones;

/// <summary>Surrounds the actions of a clone's agent with notifications, and publishes the instance's state.</summary>
internal sealed class CloneActions
{
    private const string Unreachable = "the schedulers or the other instances did not respond";

    private readonly IReadOnlyDictionary<ServiceName, ServiceActor> _actors;
    private readonly GuardClient _guard;
    private readonly CloneNotices _notices;

    public CloneActions(
        AttributeExchange exchange, IReadOnlyDictionary<ServiceName, ServiceActor> actors, GuardClient guard, ILogger logger)
    {
        (Exchange, _actors, _guard) = (exchange, actors, guard);
        _notices = new(exchange, FindInstance, guard, logger);
    }

    public AttributeExchange Exchange { get; }

    public Task RunAsync(CancellationToken cancellation) => Task.WhenAll(
        Background.RunAsync(() => Exchange.RunAsync(cancellation)), Background.RunAsync(() => _notices.RunAsync(cancellation)));

    /// <summary>Runs one action of a resource in a clone through <paramref name="execute"/>.</summary>
    public async Task<AgentResult> ActAsync(
        ServiceName service, AgentInvocation run, CloneContext clone, Func<AgentInvocation, Task<AgentResult>> execute,
        CancellationToken cancellation)
    {
        // The file may still be that of an earlier incarnation.
        Exchange.Update(static attributes => attributes);
        Step step = new(service, run, clone, execute, cancellation);
        return await (run.Action switch
        {
            "start" => clone.IsRole ? PromoteAsync(step) : StartAsync(step),
            "stop" => StopAsync(step),
            "monitor" => MonitorAsync(step),
            _ => execute(run),
        });
    }

    private (ServiceName, AgentInvocation)? FindInstance(string id) => _actors
        .Where(actor => actor.Key.Type == CloneMember.CloneType)
        .SelectMany(actor => actor.Value.Running?.Monitor ?? [],
            (actor, run) => ((ServiceName Service, AgentInvocation Run)?)(actor.Key, run))
        .FirstOrDefault(found => found is { Run: { InClone: not null } run } && CloneRuns.IdOf(run) == id);

    /// <summary>An agent that does not see the other instances may claim the promoted role, so it does not start without them.</summary>
    private async Task<AgentResult> StartAsync(Step step)
    {
        Exchange.Update(attributes => attributes.WithState(step.Id, InstanceStates.Starting)
            .WriteOwn(AttributeNames.Unsupported + step.Id, null).WriteOwn(Notice.FailedPrimary + step.Id, null));
        return await Exchange.FlushAsync(step.Cancellation) || !step.InClone.IsPromotable
            ? await ChangeAsync(step, Notice.Before(Exchange.View, step.Id, "start"), InstanceStates.Started)
            : CloneRuns.Failure(Unreachable);
    }

    private async Task<AgentResult> PromoteAsync(Step step)
    {
        if (await ProbeAsync(step) == ResourceRunState.Running)
        {
            Exchange.Update(attributes => attributes.WithState(step.Id, InstanceStates.Promoted));
            return await step.Execute(step.Run);
        }

        // A new value forces a round trip, so the agent sees the current instances and attributes.
        Exchange.Update(attributes => attributes.WriteOwn("#promoting", Exchange.NewKey()));
        return await Exchange.FlushAsync(step.Cancellation)
            ? await ChangeAsync(step, Notice.Before(Exchange.View, step.Id, "promote"), InstanceStates.Promoted)
            : CloneRuns.Failure(Unreachable);
    }

    private async Task<AgentResult> StopAsync(Step step)
    {
        ResourceRunState state = await ProbeAsync(step);
        bool isFailedPrimary = step.InClone.IsRole && state == ResourceRunState.Unknown
            && Exchange.View.StateOf(Exchange.View.Node, step.Id) == InstanceStates.Promoted;
        Exchange.Update(attributes => attributes.WriteOwn(Notice.FailedPrimary + step.Id, isFailedPrimary ? "1" : null));
        AgentResult result = step.InClone.IsRole && state == ResourceRunState.NotRunning
            ? await step.Execute(step.Run)
            : await ChangeAsync(
                step, Notice.Before(Exchange.View, step.Id, step.InClone.IsRole ? "demote" : "stop", state == ResourceRunState.Unknown),
                step.InClone.IsRole ? InstanceStates.Started : null);
        if (step.InClone.IsRole)
        {
            // The instance may have failed with the role, and must not look like a candidate until its next check.
            _ = _actors.GetValueOrDefault(CloneMember.InstanceOf(step.InClone.Name, Exchange.View.Node))?.TryProbeAgain();
        }

        return result;
    }

    /// <summary>Only a promotion is given up if a notification is not confirmed: agents elect the primary in it.</summary>
    private async Task<AgentResult> ChangeAsync(Step step, Notice notice, string? stateAfter)
    {
        bool isConnected = Exchange.View.Snapshot is not null;
        if (isConnected && step.InClone.Notifies && !await _notices.PostAsync(notice.OfType("pre"), step.Cancellation))
        {
            if (stateAfter == InstanceStates.Promoted)
            {
                return CloneRuns.Failure(Unreachable);
            }

            isConnected = step.Run.Action == "start";
        }

        AgentResult result = await step.Execute(step.InClone.Notifies ? CloneRuns.With(step.Run, notice.Variables) : step.Run);
        bool succeeded = AgentMeaning.IsStarted(AgentClass.Ocf, result);
        Exchange.Update(attributes => succeeded ? attributes.WithState(step.Id, stateAfter) : attributes);

        // The scheduler must have the agent's new scores before it has the result.
        if (isConnected && await Exchange.FlushAsync(step.Cancellation) && succeeded && step.InClone.Notifies)
        {
            await _notices.PostAsync(notice.OfType("post"), step.Cancellation);
        }

        return result;
    }

    /// <summary>An instance that became promoted without the role has failed. One that was found so may be adopted.</summary>
    private async Task<AgentResult> MonitorAsync(Step step)
    {
        bool HasRole() => _actors.GetValueOrDefault(CloneMember.RoleOf(step.InClone.Name))?.MayRun == true;
        bool hadRole = HasRole();
        AgentResult result = await step.Execute(step.Run);
        LocalAttributes view = Exchange.View;
        string? known = view.StateOf(view.Node, step.Id);
        bool isStray = step.InClone is { IsPromotable: true, IsRole: false } && CloneRuns.IsPromoted(result) && !hadRole && !HasRole();
        bool isFound = known is null or AttributeNames.FoundPromoted
            && !view.Active(step.Id).Any(other => other.IsPromoted && other.Node != view.Node);
        string? state = step.InClone.IsRole ? known
            : isStray && isFound ? AttributeNames.FoundPromoted
            : CloneRuns.IsUnpromoted(result) && !HasRole() ? InstanceStates.Started
            : AgentMeaning.Judge(AgentClass.Ocf, result) == ResourceRunState.NotRunning ? null
            : known;
        Exchange.Update(attributes => state == known ? attributes : attributes.WithState(step.Id, state));
        if (view.Active(step.Id).Any(other => other.IsPromoted && other.Node != view.Node))
        {
            // This node was not notified if it was offline then.
            Exchange.Update(attributes => attributes.WriteOwn(Notice.FailedPrimary + step.Id, null));
        }

        return isStray && !isFound && step.Run.Environment.GetValueOrDefault(CloneRuns.MetaPrefix + "interval") != "0"
            ? result with { ExitCode = (int)OcfExitCode.FailedPromoted, Reason = "it is promoted, but not by the cluster" }
            : result;
    }

    private async Task<ResourceRunState> ProbeAsync(Step step) =>
        AgentMeaning.Judge(AgentClass.Ocf, await _guard.RunAsync(step.Service, CloneRuns.As(step.Run, "monitor"), step.Cancellation));

    private sealed record Step(
        ServiceName Service, AgentInvocation Run, CloneContext InClone, Func<AgentInvocation, Task<AgentResult>> Execute,
        CancellationToken Cancellation)
    {
        public string Id => CloneRuns.IdOf(Run);
    }
}
