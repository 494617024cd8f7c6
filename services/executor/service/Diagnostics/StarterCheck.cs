using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Guard;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Asks the guard what else can start each resource, even of a service whose failover domain excludes this node.</summary>
internal static class StarterCheck
{
    private const int TimeoutMilliseconds = 10_000;

    /// <summary>Clones and shared file systems are left out, because they may be active on all nodes.</summary>
    public static async Task<NodeInspection> AddAsync(
        NodeInspection response, ClusterConfiguration configuration, Func<AgentInvocation, Task<AgentResult>> run,
        CancellationToken timeout)
    {
        List<ExternalStarter> found = [], conflicts = [];
        string? incomplete = null;
        try
        {
            foreach (ServiceDefinition service in configuration.Services.Where(service => service.InClone is null))
            {
                foreach (AgentInvocation monitor in ProbePlan.Of(service.Tree).Where(monitor => !SharedFileSystem.Is(monitor)))
                {
                    AgentResult result = await run(monitor with { Action = Starter.Action, TimeoutMilliseconds = TimeoutMilliseconds });
                    timeout.ThrowIfCancellationRequested();
                    incomplete ??= result.IsSuccess ? null : $"{monitor.Resource}: {result.Reason}";
                    foreach (Starter starter in Starter.Parse(result.Output))
                    {
                        (starter.IsShutdownConflict ? conflicts : found).Add(new ExternalStarter
                        {
                            Service = service.Name,
                            Resource = monitor.Resource,
                            Reason = starter.Reason,
                            Remedy = starter.Remedy,
                            IsCertain = starter.IsCertain,
                        });
                    }
                }
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or GuardRefusedException)
        {
            incomplete = "not all resources were checked in time";
        }

        return response with { Starters = found, ShutdownConflicts = conflicts, StartersIncomplete = incomplete };
    }
}
