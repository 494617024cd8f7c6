namespace Quorate.Machine.Core.Layout;

/// <summary>An operator's decision to continue with one server's database, among three servers or two with a witness.</summary>
/// <param name="Term">Orders these decisions. It also numbers the database's era and the brokers' formation.</param>
/// <param name="Founder">The server whose data counts.</param>
/// <param name="Absent">The machines that the operator confirmed to be off.</param>
internal sealed record ForcedStart(int Term, string Founder, IReadOnlyList<string> Absent)
{
    /// <summary>Leaves room for the changes of the cluster record within a term.</summary>
    private const long RevisionsPerTerm = 1 << 20;

    /// <summary>A wrong clock must leave room for later terms.</summary>
    private const int SecondsMax = 2_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The record of a new term. Of two servers that are started without contact, the later one gets the higher term.</summary>
    public static ClusterRecord Begin(ClusterRecord cluster, string founder, IReadOnlyList<string> absent, DateTimeOffset now)
    {
        int passed = Math.Max(cluster.Term, (int)Math.Clamp((now - Epoch).TotalSeconds, 0, SecondsMax));
        int term = (((passed / ClusterRecord.ServersMax) + 1) * ClusterRecord.ServersMax) + cluster.Servers.ToList().IndexOf(founder);
        return cluster with { Revision = term * RevisionsPerTerm, ForcedStart = new(term, founder, absent) };
    }

    /// <summary>A pair without a witness has its own terms, and an existing database is its operator's to recover.</summary>
    public static bool IsPossibleIn(ClusterRecord cluster) =>
        cluster is { UsesExistingDatabase: false, IsPairWithoutWitness: false, Servers.Count: > 1 };
}

/// <summary>How far the founder of a <see cref="ForcedStart"/> has come.</summary>
internal enum FounderPhase
{
    /// <summary>This server is no founder, or another machine has rejoined.</summary>
    None,

    /// <summary>It replaces etcd and the broker, and promotes its database.</summary>
    Founding,

    /// <summary>It waits for its node's first lease.</summary>
    Resuming,
    /// <summary>It has the only vote in etcd, which also follows the other server's departure.</summary>
    Alone,
}
