using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Guard;

namespace Quorate.Executor.Service.Operations;

/// <summary>Runs and logs the actions of single resources for an operation. A run that the guard refuses is a failed result.</summary>
internal sealed class ResourceRunner(AgentRuns agents, ILogger logger)
{
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<AgentResult> RunAsync(ServiceName service, AgentInvocation run, CancellationToken cancellation)
    {
        AgentResult result;
        try
        {
            result = await agents.RunAsync(service, run, cancellation);
        }
        catch (GuardRefusedException refusal) when (!cancellation.IsCancellationRequested)
        {
            result = new AgentResult { End = AgentEnd.NotStarted, Reason = refusal.Message };
        }

        logger.AgentRan(service.Value, run.Resource, run.Action, result.End, result.ExitCode, result.DurationMilliseconds);
        return result;
    }

    /// <summary>Runs the monitors in order, and combines their results.</summary>
    public async Task<TreeProbe> ProbeAsync(ServiceName service, ImmutableArray<AgentInvocation> monitors, CancellationToken cancellation)
    {
        List<(AgentInvocation Run, AgentResult Result, ResourceRunState State)> results = [];
        foreach (AgentInvocation monitor in monitors)
        {
            AgentResult result = await RunAsync(service, monitor, cancellation);
            results.Add((monitor, result, AgentMeaning.Judge(monitor.Class, result)));
        }

        return TreeProbe.Of(results);
    }

    /// <summary>Logs a failed run with the agent's error output, and returns its description.</summary>
    public string ReportFailure(ServiceName service, AgentInvocation run, AgentResult result)
    {
        string description = AgentMeaning.Describe(run, result);
        logger.AgentFailed(service.Value, description, result.Errors, result.DroppedBytes);
        return description;
    }
}
