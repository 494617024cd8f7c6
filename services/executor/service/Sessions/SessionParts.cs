using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Configuration;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting.Crashing;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <summary>What every session of this process works with.</summary>
internal sealed record SessionParts
{
    public required ExecutorSettings Settings { get; init; }

    public required BootClock Clock { get; init; }

    /// <summary>See <see cref="MachineBoot"/>.</summary>
    public string? Boot { get; init; }

    /// <summary>Heartbeats are aligned with it. Null leaves their phase to chance, as unsynchronized clocks do.</summary>
    public TimeProvider? TimeOfDay { get; init; }

    /// <summary>Null if the rmtab service is started in another way.</summary>
    public Exports.RmtabUnit? Rmtab { get; init; }

    /// <summary>Null if this node takes no part in rolls.</summary>
    public Rolls.RollRunner? Roll { get; init; }

    public required IExecutorDisk Disk { get; init; }

    public required GuardClient Guard { get; init; }

    public required Instruments Instruments { get; init; }

    public required IExecutorBus Bus { get; init; }

    public required IQuorumEndpoints Quorum { get; init; }

    /// <summary>Outlives every incarnation: a new one is a witness of what the last was told.</summary>
    public DatabaseWitness Witness { get; } = new();

    /// <summary>Outlives every incarnation, like the unmanaged services that it lists.</summary>
    public JoinAdoption Adoption => LazyInitializer.EnsureInitialized(ref field, () => new(Settings.StateDirectory, Logger));

    public required NodeHealth Health { get; init; }

    public required IConfigurationCache Configurations { get; init; }

    public required MessageRaiser Messages { get; init; }

    public required ICrashPoint Crash { get; init; }

    public required ILogger Logger { get; init; }

    /// <summary>Finds a configuration in the cache, or requests it from the schedulers. Null if none responds in time.</summary>
    public Task<ConfigurationResult?> FetchConfigurationAsync(
        string digest, NodeName node, Incarnation incarnation, CancellationToken cancellation) => Configurations.GetAsync(
            digest, () => Bus.Publish(new RequestConfiguration { Digest = digest, Node = node, Incarnation = incarnation }), cancellation);
}
