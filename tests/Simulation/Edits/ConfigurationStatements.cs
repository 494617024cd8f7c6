using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>The scheduler's statements on the stored versions of the configuration.</summary>
internal sealed class ConfigurationStatements(SimulatedCluster cluster, Transaction work)
{
    /// <summary>The digest of the active version. With <paramref name="locks"/>, it stays active until the transaction ends.</summary>
    public async Task<string?> ReadDigestAsync(bool locks) =>
        (await (locks ? work.LockAsync<ConfigurationRow>(ConfigurationRow.Key) : work.ReadAsync<ConfigurationRow>(ConfigurationRow.Key)))
        ?.Active.Digest;

    public async Task<ImmutableDictionary<ServiceName, ServiceChange>> FindChangesAsync(
        ConfigurationDifferences differences, ClusterConfiguration active, IEnumerable<ServiceRecord> records) =>
        EditMutations.AsPlanned(cluster.World, await differences.FindInAsync(
            async digest => (await work.ReadAsync<ConfigurationRow>(ConfigurationRow.Key))?.Find(digest), active, records));

    /// <summary>Writes what <see cref="ConfigurationChange"/> would: the version, and a row for each new service.</summary>
    /// <returns>False if the version that was edited is no longer active. Nothing was written then.</returns>
    public async Task<bool> TryStoreAsync(ClusterConfiguration basis, ClusterConfiguration next)
    {
        if (await work.LockAsync<ConfigurationRow>(ConfigurationRow.Key) is not { } stored || stored.Active.Digest != basis.Digest)
        {
            return false;
        }

        work.Write(ConfigurationRow.Key, new ConfigurationRow(stored.Versions.Add(next)));
        await cluster.Store.ReachAsync(work);
        foreach (ServiceName service in next.Services.Select(service => service.Name))
        {
            if (work.Seen<ServiceRow>(ServiceRow.KeyOf(service)) is null)
            {
                work.Write(ServiceRow.KeyOf(service), new ServiceRow(ServiceRecord.New(service, cluster.WallOf(work.Life.Host)), 1));
            }
        }

        await EditMutations.ReleaseOldNamesAsync(cluster, work, basis, next);
        return true;
    }
}
