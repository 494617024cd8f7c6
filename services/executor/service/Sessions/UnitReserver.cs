using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Tells the guard the reserved units of the services that may run on this node.</summary>
internal sealed class UnitReserver(SessionParts parts, GuardReport.Hello greeting)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private (int Version, string[]? Units, Task<bool> Done) _last = (0, null, Task.FromResult(true));

    /// <summary>False if the guard cannot reserve units.</summary>
    public bool IsEnabled => greeting.ReservesUnits;

    /// <summary>Follows the active configuration until cancelled.</summary>
    public Task RunAsync(LeaseKeeper lease, Func<CancellationToken, Task<ClusterConfiguration?>> loadActive, CancellationToken cancellation)
    {
        (Task changed, bool isDone) = (Task.CompletedTask, false);
        return !IsEnabled ? Task.CompletedTask : new PeriodicLoop(parts.Clock).RunAsync(
            async stop =>
            {
                changed = lease.AnswerChanged.Next;
                isDone = await loadActive(stop) is { } active && await ReserveAsync(active, isActive: true, stop);
            },
            stop => parts.Clock.WaitAsync(changed, isDone ? Timeout.InfiniteTimeSpan : RetryPause, stop), cancellation);
    }

    /// <summary>Reserves the units of a configuration. False if the guard has failed.</summary>
    /// <param name="configuration">Ignored if it is older than the last one, unless it is active: a restore sets the version back.</param>
    /// <param name="isActive">False for one that a scheduler has sent, which a heartbeat response may name only later.</param>
    /// <param name="cancellation">The end of the incarnation.</param>
    public Task<bool> ReserveAsync(ClusterConfiguration configuration, bool isActive, CancellationToken cancellation)
    {
        string[] units =
        [
            .. InstallationRules.EligibleOn(configuration, greeting.Node).Where(service => service.IsOwnCopyOn(greeting.Node))
                .SelectMany(service => ReservedUnits.In(service.Tree)).Select(ReservedUnits.UnitOf)
                .Distinct().Order(StringComparer.Ordinal),
        ];
        lock (_gate)
        {
            if (IsEnabled && (isActive || configuration.Version >= _last.Version))
            {
                bool isKnown =
                    _last.Units?.SequenceEqual(units) == true && _last.Done is not { IsCompletedSuccessfully: true, Result: false };
                _last = (configuration.Version, units, isKnown ? _last.Done : SendAsync(units, cancellation));
            }

            return _last.Done;
        }
    }

    private async Task<bool> SendAsync(string[] units, CancellationToken cancellation)
    {
        try
        {
            await parts.Guard.AskAsync(
                id => new GuardRequest.Reserve { Id = id, Incarnation = greeting.Incarnation, Units = units }, cancellation);
            return true;
        }
        catch (Exception failure) when (failure is GuardRefusedException or IOException or OperationCanceledException)
        {
            // The guard logs its refusal, and doctor reports the units that can still start.
            return false;
        }
    }
}
