using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>What to think of before doing what was simulated.</summary>
internal static class SimulationWarnings
{
    public static IEnumerable<string> Of(
        SimulatedSituation situation, ForecastOutcome outcome, ConfigurationResult? offered, ImmutableSortedSet<NodeName> down)
    {
        if (situation.Objection is { } objection)
        {
            yield return $"config apply would refuse this configuration: {objection}";
        }
        MembershipChanged assumed = situation.Assumed.Newest;
        if (!situation.Live.Newest.IsQuorate)
        {
            yield return "the cluster is not quorate now, so no service can start";
        }
        else if (!assumed.IsQuorate)
        {
            yield return string.Create(CultureInfo.InvariantCulture,
                $"quorum would dissolve, with {assumed.Votes} of {assumed.VotesNeeded} votes needed: all services would stop");
        }
        if (assumed.IsMaintenance)
        {
            yield return "the cluster is in maintenance: automatic fencing and recovery are suspended";
        }
        if (assumed.IsLocked)
        {
            yield return "the cluster is locked: no service starts until it is unlocked";
        }
        if (situation.Assumed.Configuration.ResourceManager.IsDisabled)
        {
            yield return "the resource manager is disabled in the configuration: all services stop, and none is started";
        }
        foreach (string warning in OfNodes(situation, down))
        {
            yield return warning;
        }
        foreach (RowUnreadableException broken in situation.Unreadable)
        {
            yield return $"{broken.Service} is omitted from the simulation: {broken.Message}";
        }
        if (!outcome.IsSettled)
        {
            yield return $"placement did not converge after {Forecast.RoundsMax} rounds; the results are not final";
        }
        foreach (ConfigProblem problem in offered?.Diagnostics ?? [])
        {
            yield return ConfigurationChange.TextOf(problem);
        }
    }

    private static IEnumerable<string> OfNodes(SimulatedSituation situation, ImmutableSortedSet<NodeName> down)
    {
        foreach (MemberNode node in situation.Live.Newest.Nodes)
        {
            bool isDown = down.Contains(node.Name);
            if (isDown && node.State != NodeState.Online)
            {
                yield return $"{node.Name} is {node.State.ToString().ToLowerInvariant()} already; the simulation treats it as fenced";
            }
            else if (isDown && node.OnLeaseLoss != OnLeaseLoss.Stop && situation.Assumed.Configuration.FindNode(node.Name) is not { HasFenceDevice: true })
            {
                yield return $"{node.Name} has no fence device and does not fence itself: "
                    + $"its services wait until an operator confirms that it is powered off (quorate fence ack {node.Name})";
            }
            else if (!isDown && node.State == NodeState.Lost)
            {
                yield return $"{node.Name} is lost and not fenced yet: its services wait for fencing";
            }
            else if (!isDown && situation.Assumed.Newest.Nodes.Any(assumed => assumed.Name == node.Name && assumed.IsDrained))
            {
                yield return $"{node.Name} {(node.IsHandingOver ? "is shutting down" : "is drained")}: nothing is started there";
            }
            else if (!isDown && node.Problems is [var problem, ..])
            {
                yield return $"{node.Name} is unhealthy: {problem.Reason}";
            }
        }
    }
}
