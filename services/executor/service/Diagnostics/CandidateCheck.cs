using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Standbys;
using Quorate.Executor.Core.Units;
using Quorate.Executor.Service.Standbys;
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
        NodeInspection response, InspectNode query, GuardReport.Hello greeting, Func<ServiceDefinition, string, bool> isManaged,
        Func<AgentInvocation, CancellationToken, Task<AgentResult>> run, CancellationToken cancellation)
    {
        if (ClusterConfigurationReader.Read(query.ConfigurationText ?? "", ResourceTypeCatalog.BuiltIn).Configuration is not { } read)
        {
            return response with { Incomplete = "the node cannot load the configuration" };
        }

        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(TimeoutMilliseconds);
        (ServiceDefinition Service, AgentInvocation Run)[] checks = [.. ChecksOf(read, query.Resources ?? [], greeting.Node)];

        // The operator must confirm before the cluster stops the copies of a reserved unit, so those services are searched as a whole.
        HashSet<ServiceName> reserving =
        [
            .. checks.Where(check => ReservedUnits.In(check.Service.Tree).Any(unit => unit.Label == check.Run.Resource))
                .Select(check => check.Service.Name),
        ];
        ILookup<ServiceName, string> added =
            (query.Resources ?? []).Where(check => check.IsSearched).ToLookup(check => check.Service, check => check.Resource);
        StrayCheck strays = new(
            greeting.Node,
            (service, label) => isManaged(service, label) || !(reserving.Contains(service.Name) || added[service.Name].Contains(label)),
            run);
        Task<(StrayCopy[] Copies, int Unchecked)> search = strays.RunAsync(
            read with { Services = read.Services.RemoveAll(service => !reserving.Contains(service.Name) && !added.Contains(service.Name)) },
            timeout.Token);
        HashSet<(ServiceName, string)> changed = [.. checks.Select(check => (check.Service.Name, check.Run.Resource))];
        Task<InstallationProblem[]> local = LocalDataCheck.RunAsync(new(
            read, StandbyResource.On(read, greeting.Node).Where(one => changed.Contains((one.Service.Name, one.Node.Label))),
            timeout.Token));
        response = await InstallationChecks.AddAsync(
            response, checks, ParallelChecksMax, async (check, token) => UnitOverlap.Review(read, check, await run(check, token)),
            timeout.Token, cancellation);
        return response with { Strays = (await search).Copies, Problems = [.. response.Problems ?? [], .. await local] };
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
