using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Service.Repair;

/// <summary>A key in etcd that lets one server at a time replace the data of an engine.</summary>
/// <remarks>It is held until that engine works. It also expires, so that a server which cannot be repaired blocks no other.</remarks>
internal sealed class RebuildTurn(EngineUnit engine, LocalMachine machine)
{
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(10);

    /// <summary>An earlier process may have begun a rebuild.</summary>
    private bool _mayBeHeld = machine.Host.Exists(engine.IncompleteFile);

    /// <summary>Patroni ignores it.</summary>
    private string Key => $"quorate_rebuild/{engine.Kind}";

    private bool IsNeeded => machine.Cluster.RunsEtcd(machine.Node) && machine.Layout.PeersOf(engine).Length > 0;

    /// <exception cref="SetupException">Another server has the turn, or etcd does not work.</exception>
    public async Task TakeAsync()
    {
        if (!IsNeeded)
        {
            return;
        }

        (EtcdCluster etcd, PatroniKeys keys) = await ReadAsync();
        _mayBeHeld = true;
        if (keys.ValueOf(Key) != machine.Node && (keys.RevisionOf(Key) != 0 || !await etcd.Client.TryCommitAsync(
            [(Key, 0)], etcd.Client.Put(Key, machine.Node, await etcd.Client.GrantLeaseAsync(TimeMax)))))
        {
            throw new SetupException($"the data of {engine.Title} is being replaced on another server, so this one waits");
        }
    }

    public async Task ReleaseAsync()
    {
        if (_mayBeHeld && IsNeeded && await ReadAsync() is var (etcd, keys) && keys.ValueOf(Key) == machine.Node)
        {
            await etcd.Client.TryCommitAsync([(Key, keys.RevisionOf(Key))], etcd.Client.Delete(Key));
        }

        _mayBeHeld = false;
    }

    private async Task<(EtcdCluster, PatroniKeys)> ReadAsync()
    {
        foreach (string server in machine.Layout.PeersOf(EngineUnit.Etcd).Append(machine.Node))
        {
            EtcdCluster etcd = new(server, machine);
            if (await etcd.TryReadAsync() is { } keys)
            {
                return (etcd, keys);
            }
        }

        throw new SetupException($"etcd does not work, so it is unknown whether another server replaces the data of {engine.Title}");
    }
}
