using Quorate.Contracts;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Clones;

/// <summary>The instances that a rolling restart has restarted so far, and the services that have restarted with them.</summary>
internal sealed class RestartedServices
{
    /// <summary>For this long, a stopped service may be waiting for a promotion or for the planner.</summary>
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromSeconds(45);

    private readonly ServiceRecord[] _open;
    private readonly DateTimeOffset _beganAt;

    public RestartedServices(PlacementState state, ServiceName[] instances, DateTimeOffset beganAt)
    {
        _beganAt = beganAt;
        _open =
        [
            .. ServiceUsers.With(state.Configuration, instances).Order().Select(state.Find).OfType<ServiceRecord>()
                .Where(record => record is { IsSwitchedOff: false, IsDormant: false } or { DisabledFor: not null }
                    && (instances.Contains(record.Name) || record.Since >= beganAt || record.Checks?.HasFailedSince(beganAt) == true)
                    && (record.State != ServiceState.Started || record.AwaitsCheck)),
        ];
    }

    public bool AllWork => _open.Length == 0;

    /// <summary>One line for each service that does not work, once any has failed; otherwise empty.</summary>
    /// <param name="waited">The time since the last restart.</param>
    public string[] Failures(TimeSpan waited) =>
        _open.Any(record => record.State is ServiceState.Failed or ServiceState.Disabled
            || record.Checks?.HasFailedSince(_beganAt) == true)
        || waited.Duration() > (_open.All(record => record.Owner is null) ? IdleTimeMax : OperationTimeouts.ActionMax)
            ? [.. _open.Select(record => $"{record.Name} has passed no check since the restart: {record.Checks?.Cause ?? record.Reason}")]
            : [];
}
