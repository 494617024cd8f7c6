using System.Collections.Immutable;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Storm.Faults;
using Quorate.Tests.Storm.Judging;

namespace Quorate.Tests.Storm.Running;

/// <summary>Injects one control plane fault into a healthy cluster that receives no commands, so that any stop is caused by it.</summary>
internal sealed class SingleFaultTrials(Lab lab, StormCluster cluster, FaultInjector injector, Diary diary)
{
    /// <summary>The preferred node of the service "web", so it always has a service to take over.</summary>
    private const string Victim = "n1";

    private static readonly TimeSpan TakeoverMax = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(5);

    /// <summary>Kills a node and measures how long its services take to start again.</summary>
    public async Task<TimeSpan> TakeoverAsync()
    {
        long killed = Lab.Now();
        Assert.Contains(Victim, ServiceRuns.OwnersAt(lab.Witnessed(), killed).Values);
        await lab.RunAsync("kill", Victim);
        TimeSpan? takeover = null;
        while (takeover is null && Lab.Now() - killed < TakeoverMax.TotalNanoseconds)
        {
            await Task.Delay(PollInterval);
            takeover = ServiceRuns.Takeover(lab.Witnessed(), Victim, killed);
        }

        diary.Write($"takeover of {Victim}: {takeover}");
        return takeover ?? TakeoverMax;
    }

    /// <summary>Runs one fault. If the control plane should keep working during it, a node is killed as well.</summary>
    /// <param name="fault">Begins immediately.</param>
    /// <param name="baseline">The takeover time without a fault.</param>
    public async Task<TrialResult> RunAsync(Fault fault, TimeSpan baseline)
    {
        long began = Lab.Now();
        Task<ImmutableArray<Fault>> running = injector.RunAsync([fault]);
        TimeSpan? delay = null;
        if (FaultSchedule.ImpairsReplica(fault.Kind) || (cluster.IsReplicated && fault.Kind == FaultKind.BrokerKill))
        {
            await Task.Delay(PollInterval);
            delay = await TakeoverAsync() - baseline;
        }

        Assert.Single(await running);
        await Task.Delay(Aftermath);
        long ended = Lab.Now();
        return new TrialResult(fault, [.. ServiceRuns.Interrupted(lab.Witnessed(), began, ended, delay is null ? null : Victim)], delay);
    }
}
