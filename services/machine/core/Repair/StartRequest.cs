using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Core.Repair;

/// <summary>An operator's request for a <see cref="ForcedStart"/>, with the facts that decide it.</summary>
/// <param name="Cluster">The newest record.</param>
/// <param name="Self">The machine on which the command runs.</param>
/// <param name="Named">The machines that the operator says are off.</param>
internal sealed record StartRequest(ClusterRecord Cluster, string Self, IReadOnlyList<string> Named)
{
    public IReadOnlyList<string> Responding { get; init; } = [];

    public bool HasDatabase { get; init; }

    /// <summary>The write-ahead log positions of the servers whose PostgreSQL runs.</summary>
    public IReadOnlyDictionary<string, long> Positions { get; init; } = new Dictionary<string, long>();

    public IEnumerable<string> Objections()
    {
        if (!Cluster.IsServer(Self) || !HasDatabase)
        {
            return [$"{Self} has no copy of the database; run the command on a server that has one"];
        }

        return
        [
            .. Named.Where(name => Cluster.Find(name) is null).Select(name => $"{name} is not a member of cluster {Cluster.Name}"),
            .. Named.Intersect([Self, .. Responding]).Select(name => $"{name} responds; name only machines that are powered off"),
            .. Cluster.JoinedServers().Except([Self, .. Named, .. Responding])
                .Select(name => $"{name} does not respond; start it, or check that it is powered off and name it too"),
            .. Cluster.JoinedServers().Except(Named).Where(name => Positions.GetValueOrDefault(name) > Positions.GetValueOrDefault(Self))
                .Select(name => $"{name} may have newer data than {Self}; run the command there"),
        ];
    }
}
