using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Guard;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Finds configured resources that are active here although the cluster has not started them. Changes nothing.</summary>
/// <param name="node">This node.</param>
/// <param name="isManaged">True while the service may run here, or another one holds the resource (<c>type:name</c>) here.</param>
/// <param name="run">Runs a monitor.</param>
internal sealed class StrayCheck(
    NodeName node, Func<ServiceDefinition, string, bool> isManaged, Func<AgentInvocation, CancellationToken, Task<AgentResult>> run)
{
    private const int ParallelProbesMax = 2;
    private const int MonitorTimeoutMilliseconds = 10_000;

    /// <summary>The copies found before <paramref name="timeout"/>, and the number of services without a definite result.</summary>
    public async Task<(StrayCopy[] Copies, int Unchecked)> RunAsync(ClusterConfiguration configuration, CancellationToken timeout)
    {
        ConcurrentQueue<(ServiceName Service, CopyProbe Probe)> probes = new();
        try
        {
            ParallelOptions parallel = new() { MaxDegreeOfParallelism = ParallelProbesMax, CancellationToken = timeout };
            await Parallel.ForEachAsync(configuration.Services, parallel, async (service, token) =>
                probes.Enqueue((service.Name, await ProbeAsync(service, token))));
        }
        catch (Exception failure) when (failure is OperationCanceledException or GuardRefusedException)
        {
            // The remaining services count as unchecked.
        }

        StrayCopy[] copies =
        [
            .. from found in probes
               where !found.Probe.Running.IsEmpty
               orderby found.Service
               select new StrayCopy { Service = found.Service, Resources = [.. found.Probe.Running] },
        ];
        return (copies, configuration.Services.Length - probes.Count(found => found.Probe.Problem is null || !found.Probe.Running.IsEmpty));
    }

    /// <summary>The probes of the resources that the cluster has not started here.</summary>
    public IEnumerable<AgentInvocation> MonitorsOf(ServiceDefinition service) =>
        from monitor in ProbePlan.Of(service.Tree)
        where service.IsOwnCopyOn(node) && !SharedFileSystem.Is(monitor) && !isManaged(service, monitor.Resource)
        select OnNode.Named(monitor with { TimeoutMilliseconds = MonitorTimeoutMilliseconds }, node);

    public async Task<CopyProbe> ProbeAsync(ServiceDefinition service, CancellationToken cancellation)
    {
        List<(AgentInvocation Run, AgentResult Result)> answers = [];
        foreach (AgentInvocation monitor in MonitorsOf(service))
        {
            answers.Add((monitor, await run(monitor, cancellation)));
            cancellation.ThrowIfCancellationRequested();
        }

        // The cluster may have started the service here meanwhile.
        return CopyProbe.Of(answers.Where(answer => !isManaged(service, answer.Run.Resource)));
    }
}
