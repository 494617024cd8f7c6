using Quorate.Model.Configuration;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>Applies other lease and ride-through times. All times are in milliseconds.</summary>
internal sealed class TermChanges(SimulatedCluster cluster)
{
    private readonly World _world = cluster.World;

    public static ClusterConfiguration With(ClusterConfiguration configuration, int ttl, int rideThrough) => configuration with
    {
        Quorum = configuration.Quorum with { Token = TimeSpan.FromMilliseconds(ttl) },
        Fencing = configuration.Fencing with { RideThrough = TimeSpan.FromMilliseconds(rideThrough) },
    };

    /// <summary>A simulated scheduler reads the configuration only when it starts.</summary>
    public void Apply(int ttl, int rideThrough)
    {
        cluster.ChangeTerms(ttl, rideThrough);
        foreach (int index in Enumerable.Range(0, cluster.SchedulerHosts.Length))
        {
            _world.Kill(cluster.Schedulers.ElementAt(index).Life);
            cluster.StartScheduler(index);
        }
    }

    public void InjectUntil(long end) => _world.After(_world.Chance.Between(100, 5_000), null, () =>
    {
        if (_world.Now < end)
        {
            Apply(_world.Chance.OneOf([600, 2_000, 6_000]), _world.Chance.OneOf([0, 2_000, 6_000]));
            InjectUntil(end);
        }
    });
}
