using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Checks the installation of resources in a configuration that is not active yet.</summary>
/// <remarks>The text stays out of the configuration cache, whose newest entry a joining node takes for the active configuration.</remarks>
internal static class CandidateCheck
{
    private const int ParallelChecksMax = 4;

    /// <summary>Below the scheduler's timeout, so that a partial result arrives.</summary>
    private const int TimeoutMilliseconds = 3_500;

    public static async Task<NodeInspection> AddAsync(
        NodeInspection response, InspectNode query, GuardReport.Hello greeting,
        Func<AgentInvocation, CancellationToken, Task<AgentResult>> run, CancellationToken cancellation)
    {
        if (!greeting.ChecksInstallation)
        {
            return response with { Incomplete = "the guard is of an older release and quorate-node needs a restart" };
        }

        if (ClusterConfigurationReader.Read(query.ConfigurationText ?? "", ResourceTypeCatalog.BuiltIn).Configuration is not { } read)
        {
            return response with { Incomplete = "the node cannot load the configuration" };
        }

        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(TimeoutMilliseconds);
        (ServiceDefinition Service, AgentInvocation Run)[] checks = [.. ChecksOf(read, query.Resources ?? [], greeting.Node)];
        return await InstallationChecks.AddAsync(response, checks, ParallelChecksMax, run, timeout.Token, cancellation);
    }

    /// <summary>The rules excuse a file missing below a mount point of the tree, so mounted storage is hidden from them.</summary>
    private static IEnumerable<(ServiceDefinition, AgentInvocation)> ChecksOf(
        ClusterConfiguration configuration, IReadOnlyList<ResourceCheck> wanted, NodeName node) =>
        from check in wanted
        let service = configuration.FindService(check.Service)
        where service is not null
        from resource in ResourceOrder.Start(service.Tree).Where(resource => resource.Label == check.Resource).Take(1)
        let run = InvocationOf.Action(resource, InstallationRules.Action)
        where run is not null
        select (
            check.IsStorageMounted ? service with { Tree = service.Tree with { Children = [] } } : service,
            OnNode.Named(run with { TimeoutMilliseconds = TimeoutMilliseconds }, node));
}
