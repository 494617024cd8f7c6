using Quorate.Cli.Api;
using Quorate.Cli.Status;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Clones;

namespace Quorate.Cli.Waiting;

/// <summary>A service, the values of its health that end the wait, and the owner that it must have, if any.</summary>
internal sealed record WaitGoal(ServiceName Service, IReadOnlyList<ServiceHealth> Health, NodeName? Node)
{
    /// <summary>True if a service that has just started must also pass its first checks.</summary>
    public bool NeedsChecks { get; init; }

    public bool AwaitsChecksOf(ServiceView service) =>
        NeedsChecks && service is { Health: ServiceHealth.Ok or ServiceHealth.Degraded, CheckResult: CheckResult.Pending };

    public bool IsReachedBy(ServiceView service) =>
        service.Health is { } health && Health.Contains(health) && (Node is null || service.Owner == Node) && !AwaitsChecksOf(service);

    public override string ToString() =>
        $"{Service} to be {string.Join(" or ", Health.Select(value => HealthText.Word(value)))}{(Node is null ? "" : $" on {Node}")}";
}

/// <summary>The service as it was last seen, and why the wait failed; no problem means that the goal was reached.</summary>
internal sealed record WaitResult(ServiceView? Service, string? Problem);

/// <summary>Polls the cluster until a goal is reached. A failed request is repeated, so the wait outlasts a scheduler's failover.</summary>
internal sealed class HealthWait(Func<CancellationToken, Task<ClusterView>> read, TimeProvider time)
{
    private static readonly TimeSpan IntervalMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromSeconds(1);

    /// <summary>How long the last request may run beyond the timeout.</summary>
    private static readonly TimeSpan Overrun = TimeSpan.FromSeconds(2);

    /// <summary>A service or node that was added just now may not be listed yet.</summary>
    private static readonly TimeSpan NewNameGrace = TimeSpan.FromSeconds(3);

    /// <summary>Waits for at most <paramref name="timeout"/>. Zero makes one request, which has the client's usual time limit.</summary>
    /// <exception cref="NoAnswerException">The last request failed, or the token was refused.</exception>
    public async Task<WaitResult> RunAsync(WaitGoal goal, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        using CancellationTokenSource expiry = new(timeout > TimeSpan.Zero ? timeout + Overrun : Timeout.InfiniteTimeSpan, time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, expiry.Token);
        while (true)
        {
            try
            {
                ClusterView cluster = await read(limit.Token);
                if (Judge(goal, cluster, time.GetElapsedTime(began), timeout) is { } result)
                {
                    return result;
                }
            }
            catch (NoAnswerException failure) when (failure is not AccessRefusedException && time.GetElapsedTime(began) < timeout)
            {
                // Repeated below; the failure of the last request is reported.
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                throw new NoAnswerException($"timed out after {timeout.TotalSeconds:0} s waiting for {goal}: no scheduler responds");
            }

            TimeSpan elapsed = time.GetElapsedTime(began);
            long interval = Math.Clamp(elapsed.Ticks / 10, IntervalMin.Ticks, IntervalMax.Ticks);
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp((timeout - elapsed).Ticks, 0, interval)), time, cancellation);
        }
    }

    /// <summary>The result, or null to continue.</summary>
    private static WaitResult? Judge(WaitGoal goal, ClusterView cluster, TimeSpan elapsed, TimeSpan timeout)
    {
        ServiceView? service = CloneSummary.MembersOf(cluster.Services, goal.Service)
            .FirstOrDefault(member => goal.Node is { } host && member.Name == CloneMember.InstanceOf(goal.Service.Name, host))
            ?? CloneSummary.Find(cluster.Services, goal.Service);
        bool isLate = elapsed >= timeout;
        bool namesAreFinal = isLate || (elapsed >= NewNameGrace && !cluster.IsUnconfirmed());
        return service switch
        {
            null => namesAreFinal
                ? new(null, Missing("service", goal.Service.Value, cluster.Services.Select(one => one.Name.Value)))
                : null,
            _ when goal.IsReachedBy(service) => new(service, null),
            _ when goal.Node is { } node && namesAreFinal && cluster.Nodes.All(one => one.Name != node) =>
                new(service, Missing("node", node.Value, cluster.Nodes.Select(one => one.Name.Value))),
            _ when isLate => new(service, $"timed out after {timeout.TotalSeconds:0} s waiting for {goal}. {HealthText.Sentence(service)}"
                + (goal.AwaitsChecksOf(service) ? "; it has not passed its first checks" : "")),
            _ => null,
        };
    }

    private static string Missing(string kind, string name, IEnumerable<string> known) =>
        $"there is no {kind} {name}; quorate status lists them{NameSuggestion.Hint(name, known)}";
}
