using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Guard;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Runs one service's tree through the guard: start, stop with proof, probe (rules S9 and S10).</summary>
internal sealed partial class TreeRunner(
    GuardClient guard, AgentRuns agents, Func<ServiceName, string, bool> isUsedByOthers, BootClock clock, ILogger logger)
{
    private const string StopAction = "stop";
    private const string MonitorAction = "monitor";

    /// <summary>Operations on the service queue behind the stop of a stray, and a hook script always looks like one.</summary>
    private const long StrayWaitMilliseconds = 1_000;

    /// <summary>Starts the tree, journalled first. The first failure ends it; undoing is the scheduler's next order.</summary>
    /// <param name="begun">Called once the guard has it on disk, before anything runs.</param>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<OperationResult> StartAsync(
        OperateService order, LocalTree local, ResourceNode tree, Additions additions, Action begun, CancellationToken cancellation)
    {
        if (await TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        begun();
        await ArriveAsync(order, tree, cancellation);
        OperationResult result = await StartResourcesAsync(order, StartPlan.WithResources(tree), additions, cancellation);
        return await FinishAsync(order, local, result, isStopProven: false, cancellation);
    }

    /// <summary>Stops the tree: every stop is tried, and then every resource's monitor must say that it does not run.</summary>
    /// <param name="order">The stop.</param>
    /// <param name="local">What was started.</param>
    /// <param name="letGo">Told each mount point of a shared file system that the service uses no more.</param>
    /// <param name="progress">Receives the reason of a wait, and delivers an operator's confirmation.</param>
    /// <param name="cancellation">The end of the incarnation.</param>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<OperationResult> StopAsync(
        OperateService order, LocalTree local, Action<string> letGo, StopProgress progress, CancellationToken cancellation)
    {
        if (await TryBeginAsync(order, local, cancellation) is { } refused)
        {
            return refused;
        }

        using CancellationTokenSource isOver = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task aborts = Task.WhenAll(NfsAbort.Of(local.Tree).Select(abort => AbortAsync(order.Service, abort, isOver.Token)));
        OperationResult ended;
        try
        {
            ended = await StopAndVerifyAsync(order.Service, local.Stop, local.Monitor, letGo, waitMax: null, cancellation, progress);
        }
        finally
        {
            // A lost guard fails the stop itself.
            isOver.Cancel();
            await aborts.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        }

        return await FinishAsync(order, local, ended, isStopProven: ended.IsRunning == false, cancellation);
    }

    /// <summary>Stops one subtree of a running service, children first; every stop is tried, and then each monitor must say that it does not run.</summary>
    /// <returns>What is not proven stopped; null when all is.</returns>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<string?> StopSubtreeAsync(ServiceName service, ResourceNode subtree, NodeName node, CancellationToken cancellation)
    {
        ImmutableArray<AgentInvocation> stops = [.. StopPlan.Of(subtree).Select(run => OnNode.Named(run, node))];
        ImmutableArray<AgentInvocation> monitors = [.. ProbePlan.Of(subtree).Select(run => OnNode.Named(run, node))];

        // The service does not let go: what stops here mostly starts again.
        return ProblemOf(await StopAndVerifyAsync(service, stops, monitors, letGo: null, waitMax: null, cancellation));
    }

    /// <summary>Stops and verifies resources that the cluster did not start.</summary>
    /// <returns>What is not proven stopped; null when all is.</returns>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<string?> StopStrayAsync(
        ServiceName service, ImmutableArray<AgentInvocation> stops, ImmutableArray<AgentInvocation> monitors,
        CancellationToken cancellation) =>
        ProblemOf(await StopAndVerifyAsync(service, stops, monitors, letGo: null, StrayWaitMilliseconds, cancellation));

    /// <summary>Starts one subtree of a running service; the first failure ends it.</summary>
    /// <returns>What did not start; null when all did.</returns>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<string?> StartSubtreeAsync(ServiceName service, ResourceNode subtree, NodeName node, CancellationToken cancellation)
    {
        foreach (AgentInvocation start in StartPlan.Of(subtree).Select(run => OnNode.Named(run, node)))
        {
            AgentResult result = await StartAsync(service, start, cancellation);
            if (!AgentMeaning.IsStarted(start.Class, result))
            {
                return Told(service, start, result);
            }
        }

        return null;
    }

    /// <summary>Asks every monitor of the tree.</summary>
    /// <exception cref="IOException">The guard is gone.</exception>
    public Task<TreeProbe> ProbeAsync(ServiceName service, LocalTree local, CancellationToken cancellation) =>
        ProbeAsync(service, local.Monitor, cancellation);

    /// <summary>Asks these monitors.</summary>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<TreeProbe> ProbeAsync(ServiceName service, ImmutableArray<AgentInvocation> monitors, CancellationToken cancellation)
    {
        List<(AgentInvocation Run, AgentResult Result, ResourceRunState State)> answers = [];
        foreach (AgentInvocation monitor in monitors)
        {
            AgentResult result = await RunAsync(service, monitor, cancellation);
            answers.Add((monitor, result, AgentMeaning.Judge(monitor.Class, result)));
        }

        return TreeProbe.Of(answers);
    }

    /// <summary>What the guard does not take down did not happen: a stop it refuses is not proven, a start it refuses failed.</summary>
    private async Task<OperationResult> FinishAsync(
        OperateService order, LocalTree local, OperationResult result, bool isStopProven, CancellationToken cancellation)
    {
        try
        {
            await guard.FinishAsync(FinishOf(order, local, result, isStopProven), cancellation);
            return result;
        }
        catch (GuardRefusedException refusal) when (!cancellation.IsCancellationRequested)
        {
            logger.FinishRefused(order.Action, order.Service.Value, order.Epoch, refusal.Message);
            return result with
            {
                Outcome = OperationOutcome.Failed,
                IsRunning = null,
                // A process that waits in the kernel for its storage dies when the storage is back.
                IsVerificationTimedOut = isStopProven || result.IsVerificationTimedOut,
                Detail = $"the guard rejected the result: {refusal.Message}; {result.Detail}",
            };
        }
    }

    /// <summary>Runs every stop in order, waits for each resource before stopping the next, and verifies all at the end.</summary>
    private async Task<OperationResult> StopAndVerifyAsync(
        ServiceName service, ImmutableArray<AgentInvocation> stops, ImmutableArray<AgentInvocation> monitors, Action<string>? letGo,
        long? waitMax, CancellationToken cancellation, StopProgress? progress = null)
    {
        StopVerification verification = new(service, run => RunAsync(service, run, cancellation), progress, clock, logger);
        List<string> complaints = [];
        foreach ((int index, AgentInvocation stop) in stops.Index())
        {
            long deadline = clock.Now + (waitMax ?? StopRules.WindowMilliseconds(stop));
            if (await ReleaseAsync(service, stop, letGo, cancellation) is not { } result)
            {
                monitors = monitors.RemoveAll(run => run.Resource == stop.Resource);
                continue;
            }

            if (!AgentMeaning.IsStopped(result))
            {
                complaints.Add(Told(service, stop, result));
            }

            verification.Record(stop, result, deadline);
            if (index < stops.Length - 1 && !SharedFileSystem.Is(stop)
                && monitors.FirstOrDefault(run => StopRules.AreSameResource(run, stop)) is { } monitor)
            {
                await verification.WaitForAsync(monitor, cancellation);
            }
        }

        OperationResult ended = await verification.ConcludeAsync(() => OwnOf(service, monitors), cancellation)
            ?? new OperationResult { Outcome = OperationOutcome.Succeeded, IsRunning = false, Detail =
                "every resource is verified stopped" };
        return ended with { Detail = Joined(complaints, ended.Detail) };
    }

    private async Task<AgentResult> RunAsync(ServiceName service, AgentInvocation run, CancellationToken cancellation)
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

    private string Told(ServiceName service, AgentInvocation run, AgentResult result)
    {
        string said = AgentMeaning.Describe(run, result);
        logger.AgentFailed(service.Value, said, result.Errors, result.DroppedBytes);
        return said;
    }

    private static string? ProblemOf(OperationResult stop) => stop.IsRunning == false ? null : stop.Detail;

    private static string Joined(List<string> complaints, string conclusion) => string.Join("; ", [.. complaints, conclusion]);

    private static OperationResult Refused(string reason) => new() { Outcome = OperationOutcome.Refused, Detail = reason };

    public static GuardRequest.Begin BeginOf(OperateService order, LocalTree local) => new()
    {
        Id = 0,
        Incarnation = order.Incarnation,
        Service = order.Service,
        Epoch = order.Epoch,
        Action = order.Action,
        ConfigurationDigest = local.ConfigurationDigest,
        ConfigurationVersion = local.ConfigurationVersion,
        Tree = local.Tree,
        Stop = local.Stop,
        Monitor = local.Monitor,
        Adopts = order.Adopts,
    };

    private static GuardRequest.Finish FinishOf(OperateService order, LocalTree local, OperationResult result, bool isStopProven) => new()
    {
        Id = 0,
        Incarnation = order.Incarnation,
        Service = order.Service,
        Epoch = order.Epoch,
        Outcome = result.Outcome,
        StartEpoch = local.StartEpoch,
        IsStopProven = isStopProven,
        Resource = result.Resource,
        ExitCode = result.ExitCode,
        Detail = result.Detail,
        LeftStopped = result.LeftStopped,
    };
}
