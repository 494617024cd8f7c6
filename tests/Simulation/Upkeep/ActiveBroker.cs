using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Pair;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Pair;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>The servers choose their broker by the shipped rules. A change loses the messages that are under way.</summary>
internal sealed class ActiveBroker(Site site)
{
    private const int SilenceMax = 1_200;

    private readonly Etcd _keys = new(site.World, site.Cluster.Network);
    private readonly string[] _names = [.. site.Servers.Select(server => server.Name.Value)];
    private readonly Dictionary<SiteMachine, long> _heardAt = [];
    private readonly HashSet<SiteMachine> _open = [];
    private SiteMachine? _active;

    public bool IsReachedFrom(SiteMachine client) => _active?.Service is { Broker.Works: true } service && service.IsReachedFrom(client);

    public void Review(int elapsed)
    {
        foreach (SiteMachine server in site.Servers)
        {
            server.Service!.Broker.Run(elapsed);
            (site.Layout == Layout.Three ? Vote : (Action<SiteMachine>)Gate)(server);
        }

        // Of two separated brokers, only the one beside the database has work to do.
        SiteMachine? chosen = site.Layout == Layout.Three
            ? site.Servers.FirstOrDefault(server => server.Name.Value == new BrokerChoice(_keys.Keys, _names).Active)
            : site.Servers.Where(_open.Contains).MaxBy(server => (server.Postgres == site.Database.Primary, server == _active));
        if (chosen is not null && chosen != _active)
        {
            site.World.Tell($"the broker on {chosen.Name} is active");
            site.Cluster.Bus.Replace();
            _active = chosen;
        }
    }

    private void Vote(SiteMachine server)
    {
        _heardAt[server] = IsReachedFrom(server) ? site.World.Now : _heardAt.GetValueOrDefault(server);
        bool complains = site.World.Now - _heardAt[server] > SilenceMax;
        if (site.Cluster.Network.Connects(server.Postgres.Host, Host.Etcd)
            && new BrokerChoice(_keys.Keys, _names).Decide(server.Name.Value, complains, server.Service!.Broker.Works) is { } change)
        {
            EtcdMember.Apply(_keys, change);
        }
    }

    private void Gate(SiteMachine server)
    {
        SiteMachine peer = site.Servers.Single(other => other != server);
        bool isActive = ReportOf(server) is { } own
            && PairRules.IsBrokerActive(own, peer.Service!.IsReachedFrom(server) ? ReportOf(peer) : null, server == site.Servers[0]);
        _ = isActive ? _open.Add(server) : _open.Remove(server);
    }

    private PairReport? ReportOf(SiteMachine server) => !server.IsUp || server.Pair is { Process.IsPaused: true } ? null
        : (server.Pair?.Loop?.Report ?? new(PairPhase.Member, 1))
            with { BrokerWorks = server.Service!.Broker.Works, IsBrokerActive = _open.Contains(server) };
}
