using System.Collections.Concurrent;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>The fences that this replica holds back, for its log and for the cluster's status.</summary>
internal sealed class FenceWaits(QuorateOptions options, TimeProvider time, ILogger<FenceWaits> logger)
{
    /// <summary>A scheduler repeats its command within this time while a service waits.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<NodeName, (Incarnation Incarnation, string Obstacle, long At)> _waits = new();

    public IEnumerable<FenceDeviceWarning> Warnings => _waits.Where(wait => time.GetElapsedTime(wait.Value.At) < AgeMax)
        .OrderBy(wait => wait.Key)
        .Select(wait => new FenceDeviceWarning
        {
            Node = wait.Key,
            Device = "",
            Replica = options.Replica,
            WaitingIncarnation = wait.Value.Incarnation,
            Text = $"Fencing of node {wait.Key} waits, because {wait.Value.Obstacle}. To override, run {FencePolicy.Override(wait.Key)}",
        });

    /// <summary>Takes the policy's newest result. Returns true if there is no obstacle.</summary>
    public bool Note(NodeName node, Incarnation incarnation, string? obstacle)
    {
        if (obstacle is null)
        {
            _waits.TryRemove(node, out _);
            return true;
        }

        if (!_waits.TryGetValue(node, out var known) || (known.Incarnation, known.Obstacle) != (incarnation, obstacle))
        {
            logger.FencingNotPermitted(node.Value, obstacle);
        }

        _waits[node] = (incarnation, obstacle, time.GetTimestamp());
        return false;
    }
}
