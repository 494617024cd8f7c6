using System.Collections.Immutable;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>PostgreSQL as a log of commits with synchronous replication.</summary>
internal sealed class PostgresServer(World world, Network network, Host host)
{
    private const int WalSenderTimeout = 2_000;

    private readonly Dictionary<PostgresServer, (long At, int Length)> _senders = [];
    private int _confirmed;

    public Host Host => host;

    public string Name { get; } = $"{host}".ToLowerInvariant();

    public string Address => $"{Name}:5432";

    /// <summary>The machine; a new one after each boot.</summary>
    public Life Machine { get; private set; } = new($"{host}", host);

    public bool IsRunning => !Machine.IsDead && !Machine.IsPaused && !IsStopped && !IsDamaged;

    public bool IsStopped { get; set; }

    /// <summary>The files of quorate-check, which quorate-patroni reads.</summary>
    public Func<bool> IsUncompared { get; set; } = static () => false;

    /// <inheritdoc cref="IsUncompared"/>
    public Func<bool> IsUnconfirmed { get; set; } = static () => false;

    public Action? Promoting { get; set; }

    /// <summary>The servers that cannot use its port, although the rest of the network works.</summary>
    public HashSet<PostgresServer> Refused { get; } = [];

    /// <summary>Like a reloaded firewall, <see cref="Refused"/> spares the connections that exist.</summary>
    public bool KeepsConnections { get; set; }

    /// <summary>It does not start until its data is replaced.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>The timeline on which <see cref="Log"/> ends.</summary>
    public int LogTimeline { get; private set; }

    public ImmutableList<long> Log { get; private set; } = [];

    public bool HasData { get; private set; } = true;

    /// <summary>Grows with each promotion; 0 on a standby.</summary>
    public int Timeline { get; private set; }

    public bool IsPrimary => Timeline > 0;

    public PostgresServer? Upstream { get; private set; }

    /// <summary>The standbys that must all confirm a commit. Empty stands for '*', where any one does.</summary>
    public ImmutableArray<PostgresServer> SynchronousNames { get; set; } = [];

    /// <summary>synchronous_standby_names is empty.</summary>
    public bool CommitsAlone { get; set; }

    public IEnumerable<PostgresServer> Streaming =>
        _senders.Where(pair => world.Now - pair.Value.At < WalSenderTimeout).Select(pair => pair.Key).OrderBy(server => server.Host);

    public int FlushedBy(PostgresServer standby) => _senders.GetValueOrDefault(standby).Length;

    public bool StreamsFrom(PostgresServer primary) =>
        Upstream == primary && IsRunning && primary is { IsRunning: true, IsPrimary: true } && network.Connects(host, primary.Host)
        && (!primary.Refused.Contains(this) || (primary.KeepsConnections && primary.Streaming.Contains(this)));

    /// <summary>True if a commit would be acknowledged now.</summary>
    public bool CanCommit(ImmutableArray<PostgresServer> servers) => IsPrimary && IsRunning && (CommitsAlone
        || (SynchronousNames.IsEmpty ? servers.Any(each => each.StreamsFrom(this)) : SynchronousNames.All(each => each.StreamsFrom(this))));

    /// <summary>Patroni starts every server as a standby.</summary>
    public void Boot()
    {
        (Machine, IsStopped) = (new Life($"{host}", host), false);
        Follow(null);
    }

    public void Promote(int timeline) =>
        (Timeline, LogTimeline, Upstream, SynchronousNames, _confirmed) = (timeline, timeline, null, [], Log.Count);

    public void Follow(PostgresServer? primary)
    {
        (Timeline, Upstream) = (0, primary);
        _senders.Clear();
    }

    /// <summary>Sets the data aside, so that it is copied from the next primary.</summary>
    public void Discard()
    {
        Follow(null);
        (Log, HasData, IsDamaged) = ([], false, false);
    }

    public Action TakeImage()
    {
        var image = (Log, LogTimeline, HasData);
        return () => (Log, LogTimeline, HasData) = image;
    }

    public void Write(long commit) => Log = Log.Add(commit);

    /// <summary>Copies the upstream's log, which includes a rewind.</summary>
    public void Replicate()
    {
        if (Upstream is { } primary && StreamsFrom(primary))
        {
            (Log, HasData, LogTimeline) = (primary.Log, true, primary.Timeline);
            primary._senders[this] = (world.Now, Log.Count);
        }
    }

    /// <summary>The commits that are acknowledged now.</summary>
    public IEnumerable<long> Confirm()
    {
        int before = _confirmed;
        int flushed = CommitsAlone ? Log.Count
            : SynchronousNames.IsEmpty ? _senders.Keys.Select(FlushedBy).DefaultIfEmpty().Max() : SynchronousNames.Min(FlushedBy);
        _confirmed = Math.Max(before, flushed);
        return Log.GetRange(before, _confirmed - before);
    }
}
