using System.Collections.Immutable;
using Quorate.Quorum.Core.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Failover;

/// <summary>etcd as one compare-and-set store with leases. A client that is cut off from it stands for a member in the minority.</summary>
internal sealed class Etcd(World world, Network network)
{
    private const int LagMax = 900;

    private readonly Life _life = new("etcd", Host.Etcd);
    private readonly Dictionary<string, string> _leaseOfKey = [];
    private readonly Dictionary<string, World.Event> _expiries = [];
    private long _revision;

    public PatroniKeys Keys { get; private set; } = new(ImmutableSortedDictionary.Create<string, StoredKey>(StringComparer.Ordinal));

    /// <summary>Until this instant there is an election, and requests are lost.</summary>
    public long ElectsUntil { get; set; }

    /// <summary>No lease expires without a quorum.</summary>
    public Func<bool> HasQuorum { get; set; } = () => true;

    /// <summary>Raised when the leader key is created or deleted, as Patroni's watch is.</summary>
    public event Action? LeaderChanged;

    /// <summary>Runs a request in the store. It may still take effect after its timeout.</summary>
    /// <exception cref="IOException">No response came in time.</exception>
    public Task<T> CallAsync<T>(Life client, long timeout, Func<T> request)
    {
        TaskCompletionSource<T> response = new();
        World.Event timer = world.After(timeout, client, () => response.TrySetException(new IOException("etcd: no response in time")));
        network.Post(client.Host, _life, LagMax, () =>
        {
            if (world.Now >= ElectsUntil)
            {
                T result = request();
                network.Post(_life.Host, client, LagMax, () =>
                {
                    timer.Cancel();
                    response.TrySetResult(result);
                });
            }
        });
        return response.Task;
    }

    public string Grant(long milliseconds)
    {
        Renew($"{++_revision}", milliseconds);
        return $"{_revision}";
    }

    public void Renew(string lease, long milliseconds)
    {
        _expiries.GetValueOrDefault(lease)?.Cancel();
        _expiries[lease] = world.After(milliseconds, null, () =>
        {
            if (!HasQuorum())
            {
                Renew(lease, milliseconds);
                return;
            }

            _expiries.Remove(lease);
            foreach (string key in _leaseOfKey.Where(pair => pair.Value == lease).Select(pair => pair.Key).ToList())
            {
                world.Tell($"etcd: the {key} key expires");
                Delete(key);
            }
        });
    }

    /// <summary>Writes a key if it has this revision; 0 stands for a missing key.</summary>
    public bool TryPut(string key, string value, long revision, string? lease = null)
    {
        if (Keys.RevisionOf(key) != revision || (lease is not null && !_expiries.ContainsKey(lease)))
        {
            return false;
        }

        Put(key, value, lease);
        return true;
    }

    public void Put(string key, string value, string? lease = null)
    {
        Keys = new(Keys.All.SetItem(key, new StoredKey(value, ++_revision)));
        _leaseOfKey[key] = lease ?? "";
        Notify(key);
    }

    public void Attach(string key, string lease) => _leaseOfKey[key] = lease;

    public void Delete(string key)
    {
        Keys = new(Keys.All.Remove(key));
        _leaseOfKey.Remove(key);
        Notify(key);
    }

    private void Notify(string key)
    {
        if (key == PatroniKeys.LeaderKey)
        {
            LeaderChanged?.Invoke();
        }
    }
}
