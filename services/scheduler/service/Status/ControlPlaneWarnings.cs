using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Scheduler.Service.Status;

/// <summary>Warnings about outages and missing redundancy in the control plane.</summary>
internal static class ControlPlaneWarnings
{
    public static IEnumerable<WarningView> Outages(ClusterView cluster, ControlPlaneView plane)
    {
        if (plane.Database.State != ComponentState.Up)
        {
            yield return new WarningView
            {
                Kind = "database",
                Code = FindingCodes.ControlPlane + Problems.Database,
                Text = plane.Database.State == ComponentState.Degraded
                    ? "No quorum replica can commit to the database, so no service is recovered. "
                        + "Check its disk, its synchronous standby and the replicas' logs."
                    : "The database is unavailable to this scheduler. Commands and recovery need it; bring its servers back.",
            };
            NodeName[] uncovered = [.. cluster.Nodes.Where(node => node is { State: NodeState.Online, OnLeaseLoss: OnLeaseLoss.Stop })
                .Select(node => node.Name).Except(plane.FailsafeNodes)];
            if (uncovered.Length > 0 && CountUp(plane.QuorumReplicas) == 0)
            {
                yield return new WarningView
                {
                    Kind = "failsafe",
                    Text = $"No lease extension is confirmed for {string.Join(", ", uncovered)}. "
                        + "Services there may have stopped; check on the nodes.",
                };
            }
        }
        else if (cluster.Freshness != Freshness.Fresh)
        {
            yield return new WarningView
            {
                Kind = "unconfirmed",
                Text = "No quorum replica confirms this state; nodes and services may be down. Check the quorum replicas and the broker."
                    + " After a database restore, run: quorate arbiter status",
            };
        }
    }

    /// <param name="plane">The components and their states.</param>
    /// <param name="standbys">Connected database standbys; null if unknown.</param>
    /// <param name="areReplicasKnown">False while running replicas may be missing from the lists.</param>
    public static IEnumerable<WarningView> SinglePoints(ControlPlaneView plane, int? standbys, bool areReplicasKnown)
    {
        if (areReplicasKnown && CountUp(plane.QuorumReplicas) == 1)
        {
            string remedy = plane.QuorumReplicas.Count < 3 ? "Run three replicas" : "Check the other replicas";
            yield return SinglePoint("quorum", "The only working quorum replica", $"without it all leases expire. {remedy}");
        }
        if (areReplicasKnown && CountUp(plane.Schedulers) == 1)
        {
            yield return SinglePoint("scheduler", "The only reporting scheduler", "without it no service is recovered. Run a second one");
        }
        if (standbys == 0)
        {
            yield return SinglePoint("database", "The database", "without it no service is recovered. Add a synchronous standby");
        }
        // Quorum queues need a majority of the brokers.
        if (plane is not { ActiveBroker: not null, Brokers.Count: > 1 } && CountUp(plane.Brokers) == (plane.Brokers.Count / 2) + 1)
        {
            yield return SinglePoint(
                "broker", plane.Brokers.Count == 1 ? "The only configured broker" : "Each working broker",
                "without it no service is recovered. Run three brokers");
        }
    }

    /// <summary>The replicas that no longer report, where only one of their kind is left.</summary>
    public static IEnumerable<WarningView> LastReplicas(ControlPlaneView plane) =>
        from replicas in new[] { plane.QuorumReplicas, plane.Schedulers }
        where CountUp(replicas) == 1
        from replica in replicas
        where replica.State == ComponentState.Unknown
        select new WarningView
        {
            Kind = "redundancy",
            Code = "replica-silent",
            Subject = replica.Name,
            Text = $"Replica {replica.Name} does not report, and only one of its kind is left. "
                + "Start it again; if it was removed or renamed, this warning ends after an hour.",
        };

    private static int CountUp(IEnumerable<ComponentView> components) => components.Count(part => part.State == ComponentState.Up);

    private static WarningView SinglePoint(string subject, string component, string advice) =>
        new() { Kind = "single-point-of-failure", Subject = subject, Text = $"{component} is a single point of failure: {advice}." };
}
