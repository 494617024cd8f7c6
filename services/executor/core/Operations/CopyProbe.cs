using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Operations;

/// <summary>What the monitors of a service say on a node where the cluster has not started it.</summary>
/// <param name="Running">The active resources.</param>
/// <param name="IsComplete">True if something runs and nothing is missing.</param>
/// <param name="Problem">The first result that is neither "running" nor "not running"; null if there is none.</param>
public sealed record CopyProbe(ImmutableArray<FoundResource> Running, bool IsComplete, string? Problem)
{
    private const int ProblemLengthMax = 500;

    /// <inheritdoc cref="CopyFinding.IsJournaled"/>
    public bool IsJournaled { get; init; }

    /// <summary>A probe that could not be made.</summary>
    public static CopyProbe Failed(string problem) => new([], IsComplete: false, problem);

    /// <summary>Sums up the results of the monitors.</summary>
    /// <param name="answers">In stop order, as <see cref="Trees.ProbePlan"/> lists them.</param>
    public static CopyProbe Of(IEnumerable<(AgentInvocation Run, AgentResult Result)> answers)
    {
        ImmutableArray<FoundResource>.Builder running = ImmutableArray.CreateBuilder<FoundResource>();
        (bool isMissing, bool lacksStorage, string? problem) = (false, false, null);
        foreach ((AgentInvocation run, AgentResult result) in answers.Reverse())
        {
            bool isPresent = result.SystemState == SystemState.Present;
            if (StopRules.IsTrusted(run) && result.SystemState == SystemState.NotChecked)
            {
                // The guard does not run this monitor for a stopped service.
                continue;
            }

            ResourceRunState state = StopRules.IsTrusted(run) && isPresent ? ResourceRunState.Running : Judge(run, result, lacksStorage);
            if (state == ResourceRunState.Running || isPresent)
            {
                running.Add(new FoundResource { Resource = run.Resource, MayBeHook = StopRules.MayBeHook(run, result) });
            }

            isMissing |= state != ResourceRunState.Running;
            lacksStorage |= state == ResourceRunState.NotRunning && run.Type == "Filesystem";
            problem ??= state == ResourceRunState.Unknown ? AgentMeaning.Describe(run, result) : null;
        }

        return new CopyProbe(running.ToImmutable(), running.Count > 0 && !isMissing, problem);
    }

    /// <summary>The response to a search.</summary>
    public CopyFinding ToFinding(SearchedService searched) => new()
    {
        Service = searched.Service,
        Epoch = searched.Epoch,
        Running = [.. Running],
        IsComplete = IsComplete,
        IsJournaled = IsJournaled,
        Problem = Problem is { Length: > ProblemLengthMax } ? Problem[..ProblemLengthMax] : Problem,
    };

    /// <summary>
    /// Nothing runs where the software is missing, the agent rejects its parameters, or the resource's files are on a file system that is
    /// not mounted. A guest's disks can be anywhere, so only the absence of libvirt excuses its monitor.
    /// </summary>
    private static ResourceRunState Judge(AgentInvocation run, AgentResult result, bool lacksStorage)
    {
        // One node's broken agent must not prevent a promotion. An instance that the cluster started there has its own checks.
        if (result.SystemState == SystemState.NotChecked && run.InClone is not { IsRole: true } && ScriptFaults.HasSyntaxError(result))
        {
            return ResourceRunState.Unknown;
        }

        ResourceRunState state = AgentMeaning.Judge(run.Class, result, hasStopped: true);
        bool isRejected = run.Class == AgentClass.Ocf
            && result.ExitCode is (int)OcfExitCode.BadArguments or (int)OcfExitCode.NotConfigured;
        bool isExcused = result is { End: AgentEnd.Exited, SystemState: SystemState.NotChecked }
            && run.Type != "VirtualDomain" && (isRejected || lacksStorage);
        return state == ResourceRunState.Unknown && isExcused ? ResourceRunState.NotRunning : state;
    }
}
