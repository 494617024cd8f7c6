using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Core.Repair;

/// <summary>Decides how an etcd member and a database are repaired. <see cref="BrokerSituation"/> decides for a broker.</summary>
internal static class EngineDiagnosis
{
    /// <summary>PostgreSQL's wal_keep_size under Patroni. The primary may no longer have older records.</summary>
    private const long KeptBytes = EngineSettings.WalKeptMegabytes * EngineUnit.Megabyte;

    // Values of Diagnosis.Occasion. The wait begins again when the other members return, because this one may be about to return too.
    private const long NoMemberWorks = 1;
    private const long NoMemberResponds = 2;

    /// <summary>The cause is probably shared, like stalled storage. The primary outlasts that, but not always a restart.</summary>
    private static readonly TimeSpan AllSilentWait = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan EtcdWait = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StaleWait = TimeSpan.FromSeconds(12);

    /// <param name="responds">The local process responds, although it cannot serve a read.</param>
    /// <param name="isVoter">As a working member sees it; null if no member works.</param>
    /// <param name="hasSpace">The disk has room for a rebuild.</param>
    /// <param name="areOthersSilent">There are other members, and none of them responds.</param>
    public static Diagnosis OfEtcd(bool responds, bool? isVoter, bool hasSpace, bool areOthersSilent = false) => (responds, isVoter) switch
    {
        (false, null) when areOthersSilent => new("does not respond", AllSilentWait, Remedy.Restart) { Occasion = NoMemberResponds },
        (true, null) => new("has no majority") { Occasion = NoMemberWorks },
        (false, null) => new("does not respond", EtcdWait, Remedy.Restart) { Occasion = NoMemberWorks },
        (_, false) => new("is not a voting member", TimeSpan.Zero, hasSpace ? Remedy.Rebuild : Remedy.None),
        (true, true) => new("is cut off from the other members, or its disk is too slow", EtcdWait, Remedy.Restart),
        (false, true) => new("does not respond", EtcdWait, Remedy.Restart, hasSpace ? Remedy.Rebuild : null),
    };

    /// <param name="local">This server.</param>
    /// <param name="primary">The leader among the other servers, if any.</param>
    /// <param name="dataVersion">The major version of the local data; null if there is none.</param>
    /// <param name="hasSpace">The disk has room for a copy.</param>
    /// <param name="isAdvancing">Since the last check the server has replayed more records, or received more files.</param>
    /// <param name="isSuperseded">See <see cref="Succession.SupersededKey"/>.</param>
    public static Diagnosis OfDatabase(
        DatabaseProbe local, DatabaseProbe? primary, int? dataVersion, bool hasSpace, bool isAdvancing, bool isSuperseded = false)
    {
        Remedy rebuild = hasSpace && !local.IsSynchronous ? Remedy.Rebuild : Remedy.Restart;
        return (local, primary) switch
        {
            _ when local.IsPaused || primary is { IsPaused: true } => new("does not fail over, because Patroni is paused")
            {
                Advice = $"Unless an upgrade is running, run: patronictl --config-file {EngineFiles.PatroniFile} resume",
            },
            (_, not null) when isSuperseded =>
                new("has the data of a primary that was superseded", TimeSpan.Zero, hasSpace ? Remedy.Rebuild : Remedy.Suspend),
            ({ Works: true }, _) => Diagnosis.Working,
            ({ IsInterrupted: true }, not null) =>
                new("has the data of an interrupted rewind or copy", TimeSpan.Zero, hasSpace ? Remedy.Rebuild : Remedy.None)
                {
                    Advice = hasSpace ? null : $"Free space in {EngineUnit.Database.Home}, so that the database can be copied again",
                },
            (_, { Version: { } version }) when dataVersion < version =>
                new($"has data of version {dataVersion}, but the primary runs {version}", TimeSpan.Zero, rebuild),
            ({ State: PostgresState.Down or PostgresState.Detached }, not null) when isAdvancing =>
                new("is catching up with the primary") { Advice = "Wait until it has finished" },
            ({ State: PostgresState.Hung }, _) => new("does not respond", Wait, Remedy.Restart, primary is null ? null : rebuild),
            ({ IsManaged: false }, _) =>
                new("is not managed: Patroni does not respond or cannot use etcd", Wait, Remedy.Restart, primary is null ? null : rebuild),
            ({ IsInterrupted: true }, null) => new("has the data of an interrupted rewind or copy, and no primary to copy from")
            {
                Advice = "This copy is unusable. Bring back another server's database, or restore a backup",
            },
            (_, null) => new("has no primary to follow"),
            ({ State: PostgresState.Detached }, _) when primary.Position - local.Position > KeptBytes =>
                new("is too far behind to replicate", StaleWait, rebuild),
            _ => new("does not replicate from the primary", Wait, Remedy.Restart, rebuild),
        };
    }
}
