using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>The units of a service that systemd is starting again, as for <c>Restart=</c>. Each gets the timeout of its start.</summary>
internal sealed class UnitRestarts
{
    private readonly Dictionary<string, long> _deadlines = [];

    /// <summary>Records the result of a check. True while the unit is activating and has time left.</summary>
    /// <param name="resource">Any resource.</param>
    /// <param name="result">Of its check.</param>
    /// <param name="now">Milliseconds of CLOCK_BOOTTIME.</param>
    public bool Excuses(ResourceNode resource, AgentResult result, long now)
    {
        if (!result.IsSuccess || new UnitProperties(resource.Name, result.Output).Values("ActiveState") is not ["activating"]
            || InvocationOf.Action(resource, "start") is not { Class: AgentClass.Systemd } start)
        {
            _deadlines.Remove(resource.Label);
            return false;
        }

        _deadlines.TryAdd(resource.Label, now + start.TimeoutMilliseconds);
        return now < _deadlines[resource.Label];
    }
}
