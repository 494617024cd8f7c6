using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Scheduler.Core.Maintenance;

/// <summary>Keeps a roll from taking the last node on which a service works, after its command has broken the service elsewhere.</summary>
internal static class BrokenServices
{
    /// <summary>The results of the returns that were tried and have failed, except those that the operator knows of.</summary>
    public static CommandAnswered[] NewIn(Roll roll, NodeName node, IEnumerable<CommandAnswered> results) =>
    [
        .. results.Where(result => result is { Service: { } service, IsRefused: false, Result: not ResultCode.Abort }
            && result.Owner != node && !roll.Broken.Contains(service)),
    ];

    public static string Describe(CommandAnswered result, NodeName node) =>
        $"{result.Service} cannot start on {node} after its turn: {string.Join("; ", result.Reasons)}";

    /// <summary>Without those that work on a node which has had its turn.</summary>
    public static IEnumerable<ServiceName> Remaining(Roll roll, ClusterView status) => roll.Broken.Except(
        from service in status.Services
        where MoveWatch.Works(service)
            && roll.Nodes.Any(node => node.Name == service.Owner && node.Step is RollStep.Returning or RollStep.Done)
        select service.Name);

    public static IEnumerable<string> Obstacles(Roll roll, NodeName node, ClusterView status) =>
        from service in status.Services.IntersectBy(roll.Broken, service => service.Name)
        where service.Owner == node && status.Nodes.All(other =>
            other.Name == node || roll.Nodes.Any(entry => entry.Name == other.Name && entry.Step == RollStep.Done))
        select $"{service.Name} has failed on a node after its turn, and {node} is the last that has had none. Repair that, and show it "
            + $"with: quorate relocate {ShellWord.Of(service.Name)}";
}
