using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Checks every configured resource for doctor: is it installed, does a copy run, and can anything else start it.</summary>
/// <param name="node">This node.</param>
/// <param name="isManaged">As for <see cref="StrayCheck"/>.</param>
/// <param name="run">Runs an agent.</param>
internal sealed class ResourceInspection(
    NodeName node, Func<ServiceDefinition, string, bool> isManaged, Func<AgentInvocation, CancellationToken, Task<AgentResult>> run)
{
    private const int CheckTimeoutMilliseconds = 10_000;

    private static readonly AgentResult Unchecked = new() { End = AgentEnd.Cancelled };

    private readonly CheckMemory _memory = new(TimeProvider.System);

    /// <summary>After the timeout, the response has the results so far and is marked incomplete.</summary>
    public async Task<NodeInspection> AddAsync(NodeInspection response, ClusterConfiguration configuration, CancellationToken timeout)
    {
        (ServiceDefinition Service, AgentInvocation Run)[] checks = [.. ChecksOf(configuration)];
        (ServiceName Service, AgentInvocation Run)[] searches = [.. StarterCheck.SearchesOf(configuration)];
        StrayCheck strays = new(node, isManaged, run);
        (ServiceDefinition Service, AgentInvocation Run)[] monitors =
            [.. configuration.Services.SelectMany(service => strays.MonitorsOf(service).Select(monitor => (service, monitor)))];

        // A probe proves no copy if the cluster has started the resource here meanwhile, even if it has stopped it again.
        ILookup<string, ServiceDefinition> users = monitors.ToLookup(monitor => monitor.Run.Resource, monitor => monitor.Service);
        ConcurrentDictionary<string, bool> started = new();
        ConcurrentDictionary<AgentInvocation, Lazy<Task<AgentResult>>> runs = new(ReferenceEqualityComparer.Instance);
        Task<AgentResult> RunOnceAsync(AgentInvocation check, CancellationToken token) => runs.GetOrAdd(check, _ => new(async () =>
        {
            AgentResult result = await run(check, token);
            if (users[check.Resource].Any(service => isManaged(service, check.Resource)))
            {
                started[check.Resource] = true;
            }

            return result;
        })).Value;

        // A probe can remove what a search would find, as that of fs does in /etc/fstab.
        ILookup<string, AgentInvocation> probes = monitors.ToLookup(monitor => monitor.Run.Resource, monitor => monitor.Run);
        (Func<AgentInvocation, AgentResult?> resultOf, Predicate<AgentInvocation> isDeferred) = await _memory.RunAsync(
            [.. checks.Select(check => check.Run), .. monitors.Select(probe => probe.Run), .. searches.Select(search => search.Run)],
            async (check, token) =>
            {
                if (check.Action == Starter.Action && probes[check.Resource].FirstOrDefault() is { } probe)
                {
                    await RunOnceAsync(probe, token);
                }

                return await RunOnceAsync(check, token);
            },
            timeout);
        HashSet<string> unprobed = [.. monitors.Where(probe => isDeferred(probe.Run)).Select(probe => probe.Run.Resource)];
        (StrayCopy[] copies, int missed) = await new StrayCheck(
            node,
            (service, resource) => !users[resource].Contains(service) || started.ContainsKey(resource) || unprobed.Contains(resource)
                || isManaged(service, resource),
            (monitor, _) => Task.FromResult(resultOf(monitor) ?? Unchecked)).RunAsync(configuration, CancellationToken.None);

        var results = checks.Select(check => (check.Service, check.Run, Result: resultOf(check.Run))).ToList();
        int count = results.Count(check => check.Result is not null || isDeferred(check.Run));
        return StarterCheck.AddTo(response, searches.Where(search => !isDeferred(search.Run)), resultOf) with
        {
            Problems =
            [
                .. results.Select(check => check.Result is { } result ? InstallationRules.Judge(check.Service, check.Run, result) : null)
                    .OfType<InstallationProblem>(),
            ],
            Incomplete = count < checks.Length ? $"only {count} of {checks.Length} resources were checked in time" : null,
            Strays = copies,
            UncheckedServices = missed,
            DeferredResources = checks.Select(check => check.Run).Concat(searches.Select(search => search.Run)).Where(isDeferred.Invoke)
                .Select(check => check.Resource).Union(unprobed).Count(),
        };
    }

    private IEnumerable<(ServiceDefinition, AgentInvocation)> ChecksOf(ClusterConfiguration configuration) =>
        from service in InstallationRules.EligibleOn(configuration, node)
        from check in ResourceOrder.Start(service.Tree).Select(resource => InvocationOf.Action(resource, InstallationRules.Action))
            .OfType<AgentInvocation>()
        select (service, OnNode.Named(check with { TimeoutMilliseconds = CheckTimeoutMilliseconds }, node));
}
