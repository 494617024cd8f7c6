using Quorate.Executor.Core.Agents;
using Quorate.Model.Clones;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Clones;

/// <summary>The configured timeouts of the actions that one action of a clone's agent can lead to, in milliseconds.</summary>
public sealed record CloneTimes(long Monitor, long Demote, long Stop, long Notify)
{
    /// <summary>The interval of the periodic check, by which an agent tells a check from a probe.</summary>
    public long Interval { get; init; }

    /// <summary>For a run that an earlier release has journaled.</summary>
    internal static CloneTimes Default { get; } = new(30_000, 90_000, 90_000, 90_000) { Interval = 20_000 };

    internal static CloneTimes Of(ResourceNode node)
    {
        long Timeout(TimeSpan given) => AgentTimeouts.Effective(given, node.EnforceTimeouts ?? true);
        long? Given(string name) =>
            node.Actions.FirstOrDefault(row => row.Name == name && row.Timeout > TimeSpan.Zero) is { } found
                ? Timeout(found.Timeout) : null;

        long stop = Given(CloneExpansion.InstanceStop) ?? Given("stop") ?? Default.Stop;
        return new(Timeout(CheckActions.TimeoutOf(node, depth: 0)), Given("demote") ?? stop, stop, Given("notify") ?? Default.Notify)
        {
            Interval = CheckActions.Of(node).Select(row => (long)row.Interval.TotalMilliseconds)
                .FirstOrDefault(interval => interval > 0, Default.Interval),
        };
    }
}
