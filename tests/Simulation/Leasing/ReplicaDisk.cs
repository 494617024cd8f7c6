using System.Collections.Immutable;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Position;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Failsafe;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The state directory of one replica process. A write takes time, and is lost if the process dies meanwhile.</summary>
internal sealed class ReplicaDisk(SimulatedCluster cluster, Life life, bool isOldVersion) : IFailsafeFiles, IPositionFile
{
    private const int WriteMax = 30;
    private const int CacheDelay = 5_000;

    private readonly World _world = cluster.World;
    private readonly ReplicaInstallation _installation = cluster.Installations[life.Host];

    public bool IsKept => true;

    public async Task WriteAsync(ArbiterSight sight)
    {
        await FlushAsync();
        (cluster.SavedPositions[life.Host], _installation.PositionSavedAt) = (sight, _world.Now);
    }

    public string? ReadId() => isOldVersion ? null : _installation.Id;

    public ImmutableArray<KnownLease> ReadLeases() =>
        _world.Breaks(Mutation.LeasesNotSaved) ? []
        : _world.Breaks(Mutation.ClosedLeaseExtended) ? [.. _installation.Leases.Select(lease => lease with { IsOpen = true })]
        : _installation.Leases;

    public async Task WriteLeasesAsync(ImmutableArray<KnownLease> leases)
    {
        if (_world.Breaks(Mutation.CloseNotDurable))
        {
            _world.After(CacheDelay, life, () => _installation.Leases = leases);
            return;
        }

        await FlushAsync();
        _installation.Leases = leases;
    }

    public Task ClearLeasesAsync() => WriteLeasesAsync([]);

    private Task FlushAsync() =>
        _world.Delay(Math.Max(_installation.DiskHangsUntil - _world.Now, _world.Chance.Between(1, WriteMax)), life);
}
