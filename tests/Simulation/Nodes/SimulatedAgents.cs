using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Containment;
using Quorate.Hosting.Timing;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Nodes;

/// <summary>One guard's agents. They outlive it. Like an address, a resource survives the death of every process.</summary>
internal sealed class SimulatedAgents(NodeMachine machine, Life guard, BootClock clock) : IResourceAgents, IContainment
{
    private const int Success = (int)OcfExitCode.Success;
    private const int Error = (int)OcfExitCode.GenericError;
    private const int NotRunning = (int)OcfExitCode.NotRunning;

    private readonly World _world = machine.Cluster.World;

    public string Name => "simulated";

    public ServiceGroups Groups { get; } = new();

    public bool IsInstalled(AgentInvocation run) => true;

    public async Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation)
    {
        TaskCompletionSource<int> exit = new();

        // A clone's stop takes several actions, which must fit into the stop deadline in most schedules.
        int duration = run.Action == "monitor" || run.InClone is not null ? _world.Chance.Between(2, 40) : _world.Chance.Between(10, 250);
        int effectAt = _world.Chance.Between(0, duration);
        Incarnation incarnation = machine.Incarnation;
        World.Event agent = _world.After(effectAt + (run.Action == "start" ? machine.StartDelay : 0), machine.Life, () =>
        {
            int? result = run.InClone is null ? Act(service, journal, run, incarnation) : machine.CloneAgent.Act(run, incarnation);
            DaemonFault fault = machine.Running.ContainsKey(service) ? machine.RunFaults.GetValueOrDefault(service) : default;
            result = (fault, run.Action) switch
            {
                (DaemonFault.Hangs, "monitor") => null,
                (DaemonFault.Refuses, "start") => Error,
                _ => result,
            };
            if (result is { } code)
            {
                _world.After(duration - effectAt, guard, () => exit.SetResult(code));
            }
        });
        machine.Agents.Add((Groups.Of(service), agent));
        TimeSpan timeout = TimeSpan.FromMilliseconds(Math.Min(run.TimeoutMilliseconds, limit.TotalMilliseconds));
        await using (cancellation.Register(() => Kill(agent)))
        {
            await Task.WhenAny(clock.WaitAsync(exit.Task, timeout, cancellation));
        }

        Kill(agent);
        return exit.Task.IsCompleted
            ? new AgentResult { End = AgentEnd.Exited, ExitCode = await exit.Task }
            : new AgentResult { End = cancellation.IsCancellationRequested ? AgentEnd.Cancelled : AgentEnd.TimedOut };
    }

    public Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit)
    {
        Stop(service, stop.Resource);
        return Task.CompletedTask;
    }

    public Task<bool> KillAsync(ContainedGroup group, TimeSpan limit)
    {
        if (group == ContainedGroup.Everything)
        {
            machine.Executor?.Kill();
        }

        machine.Agents.FindAll(run => run.Group.Path.StartsWith(group.Path, StringComparison.Ordinal)).ForEach(run => Kill(run.Agent));
        return Task.FromResult(true);
    }

    public string Mark(ContainedGroup group) => throw new NotSupportedException();

    public string? Open(ContainedGroup group) => throw new NotSupportedException();

    public void DiscardIfEmpty(ContainedGroup group) => throw new NotSupportedException();

    public void Close() => throw new NotSupportedException();

    private void Kill(World.Event agent)
    {
        machine.Agents.RemoveAll(run => run.Agent == agent);
        if (!_world.Breaks(Mutation.OrphansIgnored))
        {
            agent.Cancel();
        }
    }

    /// <summary>Returns the exit code; null if the agent hangs.</summary>
    private int? Act(ServiceName service, JournalEntry? journal, AgentInvocation run, Incarnation incarnation)
    {
        bool isStarted = journal is { StartEpoch: > 0, IsStopProven: false };
        string resource = _world.Breaks(Mutation.TreeOfToday) && run.Action != "start"
            ? InvocationResource(machine.Cluster.Configuration.FindService(service)!.Tree) // Every version has the same services.
            : run.Resource;
        switch (run.Action)
        {
            case "start" when machine.Resources.Tracks(service):
                machine.Resources.Start(service, incarnation, resource);
                return machine.StartFails() ? Error : Success;
            case "start":
                machine.Run(service, incarnation, resource);
                return machine.StartFails() ? Error : Success;
            case "stop":
                return Stop(service, resource) ? Success : _world.Chance.OneOf<int?>([Error, Success, null]);
            case "monitor" when run.Type == "check":
                return machine.Cluster.Request(machine, run.Resource);
            case "monitor" when !isStarted && machine.Cluster.StartFails():
                return Error;
            case "monitor":
                bool lies = isStarted
                    ? _world.Breaks(Mutation.StopUnproven) && journal is { Action: NodeAction.Stop }
                    : _world.Breaks(Mutation.SearchFindsNothing);
                return machine.Runs(service, resource) && !lies ? Success : NotRunning;
            case "migrate_to":
                return machine.Migrate(service, new NodeName(run.Environment["OCF_RESKEY_CRM_meta_migrate_target"]))
                    && !machine.Cluster.StartFails() ? Success : Error;
            case "validate-all" when journal is { IsAdopted: true, IsStopProven: false } && machine.Runs(service, resource):
                machine.Run(service, incarnation, resource);
                return Success;
            default:
                return Success;
        }

        static string InvocationResource(Model.Resources.ResourceNode tree) => (tree.Children.IsEmpty ? tree : tree.Children[0]).Label;
    }

    private bool Stop(ServiceName service, string resource)
    {
        if (!machine.Hangs(service) && machine.Resources.Tracks(service))
        {
            machine.Resources.End(resource, "stopped");
        }
        else if (!machine.Hangs(service) && machine.Runs(service, resource))
        {
            machine.End(service, "stopped");
        }

        return !machine.Hangs(service);
    }
}
