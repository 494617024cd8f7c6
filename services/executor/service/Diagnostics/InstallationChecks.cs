using System.Collections.Concurrent;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Service.Guard;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Runs installation checks in parallel. After a timeout, the response has the results so far and is marked incomplete.</summary>
internal static class InstallationChecks
{
    public static async Task<NodeInspection> AddAsync(
        NodeInspection response, (ServiceDefinition Service, AgentInvocation Run)[] checks, int parallelMax,
        Func<AgentInvocation, CancellationToken, Task<AgentResult>> run, CancellationToken timeout, CancellationToken cancellation)
    {
        ConcurrentQueue<InstallationProblem?> results = new();
        try
        {
            ParallelOptions parallel = new() { MaxDegreeOfParallelism = parallelMax, CancellationToken = timeout };
            await Parallel.ForEachAsync(checks, parallel, async (check, token) =>
            {
                AgentResult result = await run(check.Run, token);
                token.ThrowIfCancellationRequested();
                results.Enqueue(InstallationRules.Judge(check.Service, check.Run, result));
            });
        }
        catch (Exception failure) when (failure is OperationCanceledException or GuardRefusedException)
        {
            cancellation.ThrowIfCancellationRequested();
            response = response with { Incomplete = $"only {results.Count} of {checks.Length} resources were checked in time" };
        }

        return response with { Problems = [.. results.OfType<InstallationProblem>()] };
    }
}
