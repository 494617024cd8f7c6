using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <remarks>What the incarnation's queue brings.</remarks>
internal sealed partial class ExecutorSession
{
    private CopySearches Searches =>
        LazyInitializer.EnsureInitialized(ref field, () => new(LoadAsync, FindCopyAsync, _heartbeats.Respond, _parts.Clock));

    /// <inheritdoc/>
    public void Connected() => _heartbeats.TellAgain();

    /// <inheritdoc/>
    public Task TakeAsync(OperateService order, CancellationToken cancellation)
    {
        _heartbeats.Attributes?.ForgetSilence();
        Take(order, _firstLease.HasRoom ? Leases.FirstLease.GrantsMax : 0);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task TakeAsync(HeartbeatAnswer answer, CancellationToken cancellation)
    {
        _heartbeats.Take(answer, overBus: true);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task TakeAsync(ConfigurationPublished configuration, CancellationToken cancellation)
    {
        _parts.Configurations.Take(configuration);
        if (_greeting.ReservesUnits && _parts.Configurations.Find(configuration.Digest)?.Configuration is { } read)
        {
            _ = _reserver.ReserveAsync(read, isActive: false, _work.Token);
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task TakeAsync(QuorumDissolved dissolved, CancellationToken cancellation)
    {
        _lease.Take(dissolved);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task TakeAsync(RmtabSynced synced, CancellationToken cancellation)
    {
        _context.Exports.Take(synced);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task TakeAsync(InspectNode query, CancellationToken cancellation)
    {
        if (query.Attributes is { } snapshot)
        {
            _heartbeats.Attributes?.Receive(snapshot);
        }
        else if (query.Search is { } search)
        {
            Searches.Take(search, _work.Token);
        }
        else if (query.Strays is { } strays)
        {
            _strays.Writer.TryWrite(strays);
        }
        else if ((query.Frozen ?? query.Unfrozen) is not null)
        {
            SetFrozen(query.Frozen ?? [], isFrozen: true);
            SetFrozen(query.Unfrozen ?? [], isFrozen: false);
        }
        else
        {
            _inspector.Take(query, _work.Token);
        }

        return Task.CompletedTask;
    }

    /// <summary>The guard has reported a change of a unit.</summary>
    public void NoteChange(string unit)
    {
        foreach ((_, Operations.ServiceActor actor) in _actors)
        {
            actor.NoteChange(unit);
        }
    }

    private void SetFrozen(IReadOnlyList<ServiceName> services, bool isFrozen)
    {
        foreach (ServiceName service in services)
        {
            lock (_gate)
            {
                if (!_isEnding && _store.Find(service) is { } newest && newest.IsFrozen != isFrozen)
                {
                    Keep(newest with { IsFrozen = isFrozen });
                    _heartbeats.TellSoon();
                }
            }
        }
    }

    private async Task<ClusterConfiguration?> LoadAsync(string digest, CancellationToken cancellation)
    {
        RequestConfiguration request = new() { Digest = digest, Node = _greeting.Node, Incarnation = _greeting.Incarnation };
        return (await _parts.Configurations.GetAsync(digest, () => _parts.Bus.Publish(request), cancellation))?.Configuration;
    }

    /// <summary>Takes orders until cancelled. A queue that brings nothing is connected anew: the arbiter would give up a node that stays deaf, and all that it runs.</summary>
    private async Task ConsumeAsync(CancellationToken cancellation)
    {
        string name = QueueNames.Executor(_greeting.Node, _greeting.Incarnation);
        while (true)
        {
            await using IAsyncDisposable queue = await _parts.Bus.ConnectAsync(_greeting.Node, _greeting.Incarnation, this, cancellation);
            _logger.QueueConnected(name);
            await _heartbeats.UntilDeafAsync(cancellation);
            _logger.QueueSilent(name);
        }
    }
}
