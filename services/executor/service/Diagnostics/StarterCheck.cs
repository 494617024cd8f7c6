using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Asks the guard what else can start each resource, even of a service whose failover domain excludes this node.</summary>
internal static class StarterCheck
{
    private const int TimeoutMilliseconds = 10_000;

    /// <summary>Clones and shared file systems are left out, because they may be active on all nodes.</summary>
    public static IEnumerable<(ServiceName Service, AgentInvocation Run)> SearchesOf(ClusterConfiguration configuration) =>
        from service in configuration.Services
        where service.InClone is null
        from monitor in ProbePlan.Of(service.Tree)
        where !SharedFileSystem.Is(monitor)
        select (service.Name, monitor with { Action = Starter.Action, TimeoutMilliseconds = TimeoutMilliseconds });

    public static NodeInspection AddTo(
        NodeInspection response, IEnumerable<(ServiceName Service, AgentInvocation Run)> searches,
        Func<AgentInvocation, AgentResult?> resultOf)
    {
        List<ExternalStarter> found = [], conflicts = [];
        string? incomplete = null;
        foreach ((ServiceName service, AgentInvocation search) in searches)
        {
            AgentResult? result = resultOf(search);
            incomplete ??= result is null ? "not all resources were checked in time"
                : result.IsSuccess ? null : $"{search.Resource}: {result.Reason}";
            foreach (Starter starter in Starter.Parse(result?.Output ?? ""))
            {
                (starter.IsShutdownConflict ? conflicts : found).Add(new ExternalStarter
                {
                    Service = service,
                    Resource = search.Resource,
                    Reason = starter.Reason,
                    Remedy = starter.Remedy,
                    IsCertain = starter.IsCertain,
                });
            }
        }

        return response with { Starters = found, ShutdownConflicts = conflicts, StartersIncomplete = incomplete };
    }
}
