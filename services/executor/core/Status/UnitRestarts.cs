using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>The units of a service that systemd is starting again, as for <c>Restart=</c>. Each gets the timeout of its start.</summary>
internal sealed class UnitRestarts
{
    private readonly Dictionary<string, long> _deadlines = [];
    private readonly Dictionary<string, RestartCount> _counts = [];

    /// <summary>Records a check that found the resource running. Only a unit has a count.</summary>
    public RestartCount NoteRunning(ResourceNode resource, AgentResult result, long now) =>
        AgentCall.For(resource) is not { Class: AgentClass.Systemd } ? RestartCount.None
            : _counts[resource.Label] = _counts.GetValueOrDefault(resource.Label, RestartCount.None).After(result.Output, now);

    /// <summary>Records the result of a check. True while the unit is activating and has time left.</summary>
    /// <param name="resource">Any resource.</param>
    /// <param name="result">Of its check.</param>
    /// <param name="now">Milliseconds of CLOCK_BOOTTIME.</param>
    /// <param name="awaitsFirstCheck">True if it has passed no check since its start.</param>
    public bool Excuses(ResourceNode resource, AgentResult result, long now, bool awaitsFirstCheck)
    {
        if (!result.IsSuccess || new UnitProperties(resource.Name, result.Output).Values("ActiveState") is not ["activating"]
            || InvocationOf.Action(resource, "start") is not { Class: AgentClass.Systemd } start)
        {
            _deadlines.Remove(resource.Label);
            return false;
        }

        _deadlines.TryAdd(resource.Label, now + start.TimeoutMilliseconds);

        // A unit that no check has found running cannot start. One that awaits its first check only because it restarts may be healthy.
        return now < _deadlines[resource.Label] && (!awaitsFirstCheck || _counts.GetValueOrDefault(resource.Label) is { IsUnsettled: true });
    }
}
