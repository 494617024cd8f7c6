using Quorate.Hosting.Database;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Witnesses;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Registers the parts that shorten a takeover when the database fails with the node.</summary>
internal static class PeerServices
{
    public static void Add(IServiceCollection services, QuorateOptions options)
    {
        services.AddSingleton(provider =>
        {
            PostgresDatabase? database = provider.GetRequiredService<IDatabase>() as PostgresDatabase;
            return new SilenceWitness(
                provider.GetRequiredService<ReplicaTiming>(), options, () => SilenceOf(database?.LastPrimary),
                provider.GetRequiredService<FailsafeKeeper>().Begun, provider.GetRequiredService<TimeProvider>());
        });
        services.AddSingleton<ISilenceWitness>(static provider => provider.GetRequiredService<SilenceWitness>());
        services.AddSingleton<IPeers, HttpPeers>().AddSingleton<WitnessLink>();
        if (options.EtcdAddresses().Count > 0)
        {
            services.AddSingleton<IPatroniStore>(provider =>
                new EtcdPatroniStore(options, (provider.GetRequiredService<IDatabase>() as PostgresDatabase)?.Hosts.Count ?? 1));
        }

        services.AddSingleton(static provider => new LeaderReleaser(
            provider.GetService<IPatroniStore>(), provider.GetRequiredService<ReplicaTiming>(),
            provider.GetRequiredService<ILogger<LeaderReleaser>>()));
        services.AddHostedService<PeerPoller>();
    }

    /// <summary>A primary that lost its etcd member demotes itself, but cannot delete its leader key. That counts as silence too.</summary>
    private static PrimarySilence? SilenceOf(PostgresHost? primary) =>
        primary is not null && Math.Max(primary.Silence.TotalMilliseconds, primary.StandbyFor.TotalMilliseconds) is > 0 and var silence
            ? new PrimarySilence(primary.Address, (long)silence)
            : null;
}
