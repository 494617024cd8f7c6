using System.Collections.Immutable;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Tests.Simulation.Failsafe;

/// <summary>What outlives a quorum replica's process: its version and its state directory.</summary>
internal sealed class ReplicaInstallation(string id)
{
    public string Id => id;

    /// <summary>True for a release from before failsafe.</summary>
    public bool IsOldVersion { get; set; }

    public ImmutableArray<KnownLease> Leases { get; set; } = [];

    public long PositionSavedAt { get; set; }

    /// <summary>No write completes before this instant.</summary>
    public long DiskHangsUntil { get; set; }
}
