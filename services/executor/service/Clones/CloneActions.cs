using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Clones;

/// <summary>Starts, stops, promotes and demotes the instances of clones, with the notifications around each action.</summary>
/// <param name="exchange">Has the states of all instances.</param>
/// <param name="instances">Runs the agents.</param>
/// <param name="notices">Reaches the other instances.</param>
/// <param name="orderOf">Returns a service's newest operation.</param>
internal sealed class CloneActions(
    AttributeExchange exchange, LocalInstances instances, CloneNotices notices, Func<ServiceName, OperateService?> orderOf)
{
    private const string Unreachable = "the schedulers or the other instances did not respond";

    /// <summary>How long a healthy primary waits for the stop of a second one, which would otherwise get the role.</summary>
    private static readonly TimeSpan SecondPrimaryWaitMax = TimeSpan.FromSeconds(30);

    private readonly CloneMonitors _monitors = new(exchange, instances, notices, notices.Queue);

    /// <summary>
    /// By resource: the last check of the role's stop, which also serves as its verification. One that timed out is not repeated at once,
    /// because each repetition would delay the fence by that timeout.
    /// </summary>
    private readonly ConcurrentDictionary<string, (AgentResult Result, int Uses)> _verdicts = new();

    /// <summary>By resource: the stop to which a demotion has escalated. The instance's recovery does not repeat it.</summary>
    private readonly ConcurrentDictionary<string, AgentResult> _stopped = new();

    public AttributeExchange Exchange => exchange;

    private NodeName Self => exchange.View.Node;

    public Task RunAsync(Incarnation incarnation, CancellationToken cancellation) =>
        Task.WhenAll(Background.RunAsync(() => exchange.RunAsync(cancellation)), notices.RunAsync(incarnation, cancellation));

    public Task<AgentResult> ActAsync(CloneStep step)
    {
        // The file may still be that of an earlier incarnation.
        exchange.Update(static attributes => attributes);
        AgentResult? verdict = step.InClone.IsRole ? TakeVerdict(step) : null;
        CloneTransition transition = orderOf(step.Service)?.Transition ?? new();
        return step.Run.Action switch
        {
            "start" => step.InClone.IsRole ? PromoteAsync(step, transition) : StartAsync(step, transition),
            "stop" => step.InClone.IsRole ? EndRoleAsync(step, transition) : StopAsync(step, transition),
            CloneRuns.Monitor => verdict is null ? _monitors.RunAsync(step) : Task.FromResult(verdict),
            _ => instances.RunAsync(step, step.Run),
        };
    }

    /// <summary>An agent that does not see the other instances may claim the promoted role, so it does not start without them.</summary>
    private async Task<AgentResult> StartAsync(CloneStep step, CloneTransition transition)
    {
        exchange.Update(attributes =>
            attributes.WithState(step.Id, InstanceStates.Starting).WriteOwn(AttributeNames.Unsupported + step.Id, null));
        return await exchange.FlushAsync(step.Cancellation) || !step.InClone.IsPromotable
            ? await ChangeAsync(step, "start", new(Stop: transition.Restarts ? Self : null, Start: Self), InstanceStates.Started)
            : CloneRuns.Failure(Unreachable);
    }

    /// <summary>Agents repair a crashed instance, so that it can stop, only if its start is announced too.</summary>
    private async Task<AgentResult> StopAsync(CloneStep step, CloneTransition transition)
    {
        bool restarts = transition.Restarts || exchange.View.HasFailed(Self, step.Id);
        return _stopped.TryRemove(step.Id, out AgentResult? stop) && exchange.View.StateOf(Self, step.Id) is null ? stop
            : await ChangeAsync(step, "stop", new(Stop: Self, Start: restarts ? Self : null), stateAfter: null);
    }

    /// <summary>All instances were checked just before, by the scheduler's search or for the demotion.</summary>
    private async Task<AgentResult> PromoteAsync(CloneStep step, CloneTransition transition)
    {
        LocalAttributes view = exchange.View;
        OperateService? order = orderOf(step.Service);
        if ((order?.Transition is null || view.StateOf(Self, step.Id) != InstanceStates.Started)
            && await instances.CheckAsync(step) is var check && !CloneRuns.IsUnpromoted(check))
        {
            return CloneRuns.IsPromoted(check) ? CloneRuns.Exit(OcfExitCode.Success) : CloneRuns.Failure("the instance is not running");
        }

        // A new value forces a round trip. After a demotion, its notification has brought the current attributes.
        if (transition.Demoted is null || view.OtherPrimaries(step.Id).Any() || !(view.Snapshot?.Generation >= order?.Generation))
        {
            exchange.Update(attributes => attributes.WriteOwn("#promoting", exchange.NewKey()));
        }

        if (!await exchange.FlushAsync(step.Cancellation))
        {
            return CloneRuns.Failure(Unreachable);
        }

        NodeName? demoted = exchange.View.Active(step.Id)
            .Any(other => other.Node == transition.Demoted && !exchange.View.HasFailed(other.Node, step.Id)) ? transition.Demoted : null;
        return await ChangeAsync(Direct(step), "promote", new(Demote: demoted, Promote: Self), InstanceStates.Promoted);
    }

    private async Task<AgentResult> EndRoleAsync(CloneStep step, CloneTransition transition)
    {
        _monitors.Demoting[step.Id] = true;
        try
        {
            AgentResult result = await CheckAndDemoteAsync(step, transition);
            await (_verdicts.ContainsKey(step.Id) ? Task.CompletedTask : VerifyAsync(step));
            instances.ReportTrouble(step);
            await exchange.FlushAsync(step.Cancellation);
            return result;
        }
        finally
        {
            _monitors.Demoting.TryRemove(step.Id, out _);
        }
    }

    private async Task<AgentResult> CheckAndDemoteAsync(CloneStep step, CloneTransition transition)
    {
        Task others = notices.CheckOthersAsync(step);
        AgentResult? own = exchange.View.HasFailed(Self, step.Id) ? null : await instances.CheckAsync(step);
        await others;
        if (own is not null && CloneRuns.IsPromoted(own))
        {
            await exchange.WaitAsync(
                view => view.OtherPrimaries(step.Id).All(node => node == transition.Promoted), SecondPrimaryWaitMax, step.Cancellation);
        }

        // After a switchover by hand, notifications would detach the replicas from the new primary, or restart the old one.
        return own is not null && CloneRuns.IsUnpromoted(own) ? CloneRuns.Exit(OcfExitCode.Success)
            : exchange.View.OtherPrimaries(step.Id).Any() || exchange.View.StateOf(Self, step.Id) is null
                ? await instances.RunAsync(step, step.Run)
            : await DemoteAsync(step, transition);
    }

    /// <summary>Agents repair a crashed primary, so that it can be demoted, only if its promotion is announced too.</summary>
    private async Task<AgentResult> DemoteAsync(CloneStep step, CloneTransition transition)
    {
        CloneChange change = new(Demote: Self, Promote: exchange.View.HasFailed(Self, step.Id) ? Self : transition.Promoted);
        AgentResult result = await ChangeAsync(Direct(step), "demote", change, InstanceStates.Started);
        if (result.End == AgentEnd.Cancelled || (result.IsSuccess && await VerifyAsync(step)))
        {
            return result;
        }

        _verdicts.TryRemove(step.Id, out _);
        AgentInvocation stop = CloneRuns.As(step.Run, "stop") with { InClone = step.InClone with { IsRole = false } };
        result = await ChangeAsync(Direct(step with { Run = stop }), "stop", new(Stop: Self, Start: Self), stateAfter: null);
        return result.IsSuccess ? _stopped[step.Id] = result : result;
    }

    private async Task<bool> VerifyAsync(CloneStep step)
    {
        AgentResult check = await instances.CheckAsync(step);
        _verdicts[step.Id] = (check, check.End == AgentEnd.TimedOut ? StopVerification.RoundsMin : 1);
        return CloneRuns.IsStopped(check);
    }

    private AgentResult? TakeVerdict(CloneStep step)
    {
        if (_verdicts.TryRemove(step.Id, out (AgentResult Result, int Uses) last) && last.Uses > 1 && step.Run.Action == CloneRuns.Monitor)
        {
            _verdicts[step.Id] = last with { Uses = last.Uses - 1 };
        }

        return last.Result;
    }

    private static CloneStep Direct(CloneStep step) => step with { Run = step.Run with { IsDirect = true } };

    /// <summary>Only a promotion is given up if a notification is not confirmed: agents elect the primary in it.</summary>
    private async Task<AgentResult> ChangeAsync(CloneStep step, string action, CloneChange change, string? stateAfter)
    {
        Notice lists = change.Describe(exchange.View, step.Id);
        bool notifies = step.InClone.Notifies && exchange.View.Snapshot is not null;
        if (notifies && !await notices.PostAsync(step, lists.For("pre", action)) && action == "promote")
        {
            return CloneRuns.Failure(Unreachable);
        }

        AgentResult result = await instances.RunAsync(step, step.InClone.Notifies ? CloneRuns.With(step.Run, lists.Variables) : step.Run);
        bool succeeded = AgentMeaning.IsStarted(AgentClass.Ocf, result);
        exchange.Update(
            attributes => attributes.WithState(step.Id, succeeded ? stateAfter : attributes.StateOf(Self, step.Id), !succeeded));
        if (notifies)
        {
            // The primary's followers need not wait until each replica has connected to it.
            await notices.PostAsync(step, lists.For("post", action), awaitsOthers: action != "promote");
        }

        // The scheduler must have the agent's new scores before it has the result.
        await (exchange.View.Snapshot is null ? Task.CompletedTask : exchange.FlushAsync(step.Cancellation));
        return result;
    }
}
