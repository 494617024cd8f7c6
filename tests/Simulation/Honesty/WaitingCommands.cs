using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Honesty;

/// <summary>The commands that wait until services work, with their shipped decisions. Each returns its failure, or null.</summary>
internal sealed class WaitingCommands(SimulatedCluster cluster, Operator person, ClusterReport report)
{
    private const int Poll = 500;
    private const int TimeMax = 120_000;

    private readonly World _world = cluster.World;

    public string? Drain(NodeName node)
    {
        MoveWatch watch = new MoveWatch(report.Status(), node).About(cluster.Configuration);
        person.Drain(node);
        return !_world.Breaks(Mutation.DrainUnchecked) ? Await(watch)
            : _world.RunUntil(() => report.Status().Services.All(service => service.Owner != node), TimeMax) ? null : "not empty";
    }

    /// <summary>One move of a drill.</summary>
    public string? Drill(ServiceName service, NodeName node)
    {
        MoveWatch watch = new MoveWatch(report.Status()).About(cluster.Configuration, service);
        return Send(service, ServiceCommands.Relocate, node) is not ResultCode.Success and var result ? $"{service}: {result}"
            : _world.Breaks(Mutation.DrillUnchecked) ? null : Await(watch);
    }

    public string? RestartRolling(ServiceName clone)
    {
        CloneCommand command = new("rolling", clone, CommandKind.Restart, IsRolling: true) { RequestedAt = report.Now };
        List<CommandAnswered> results = [];
        for (DateTimeOffset since = report.Now; (report.Now - since).TotalMilliseconds < TimeMax; _world.RunUntil(_world.Now + Poll))
        {
            (ServiceName[] members, Effect.Answer? answer) = command.Next(report.Situation(), [.. results], since);
            if (answer is not null)
            {
                return answer.Result == ResultCode.Success ? null : string.Join("; ", answer.Reasons);
            }

            foreach (ServiceName member in members)
            {
                ResultCode result = Send(member, ServiceCommands.Restart, null);
                results.Add(new() { RequestId = "part", Operation = "part", Service = member, Result = result, Code = (int)result });
                since = report.Now;
            }
        }

        return NoResult();
    }

    private ResultCode Send(ServiceName service, string command, NodeName? node)
    {
        person.Send(service, command, node);
        _world.RunUntil(() => person.LastResult is not null, TimeMax);
        return person.LastResult?.Result ?? ResultCode.Abort;
    }

    private string? Await(MoveWatch watch)
    {
        for (long began = _world.Now; _world.Now - began < TimeMax; _world.RunUntil(_world.Now + Poll))
        {
            if ((watch = watch.After(report.Status(), TimeSpan.FromMilliseconds(_world.Now - began))).IsDone)
            {
                return watch.HasFailed ? MoveWatch.Describe(watch.Open) : null;
            }
        }

        return NoResult();
    }

    private string NoResult()
    {
        _world.Violate("a command neither succeeds nor reports a failure");
        return "no result";
    }
}
