using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Quorum.Core;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Honesty;

/// <summary>What a scheduler says about the simulated database.</summary>
internal sealed class ClusterReport(SimulatedCluster cluster)
{
    public DateTimeOffset Now => cluster.WallOf(Host.S1);

    private MembershipChanged? Membership => cluster.Store.Peek<MembershipChanged>(SchedulerTransaction.NewestMembership);

    private IEnumerable<ServiceRecord> Records =>
        cluster.Services.Select(name => cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(name))?.Record).OfType<ServiceRecord>();

    public PlacementSituation Situation() => new()
    {
        Configuration = cluster.Configuration,
        Membership = Membership is { } newest ? MembershipView.From(newest) : MembershipView.Empty,
        Services = [.. Records.Select(record => cluster.World.Breaks(Mutation.RollingUnchecked) ? record with { Checks = null } : record)],
        Attributes = cluster.Store.Peek<AttributeTable>(SchedulerTransaction.Attributes),
        Now = Now,
    };

    public ClusterView Status()
    {
        var hosts = HealthRules.OfHosts(Membership);
        return new()
        {
            Name = "simulated", IsQuorate = Membership is { IsQuorate: true }, Generation = 0, Votes = 0, VotesNeeded = 0,
            ConfigurationVersion = 1, ConfigurationDigest = "", Freshness = Freshness.Fresh, ConfirmedAt = Now,
            Nodes = ClusterQueries.Nodes(cluster.Configuration, Membership),
            Services =
                [.. Records.Select(one =>
                    ClusterQueries.WithClone(cluster.Configuration, ClusterQueries.View(new(one, 1, null), hosts, null)))],
        };
    }
}
