namespace Quorate.Machine.Core.Layout;

/// <summary>Finds the machines of a <see cref="ClusterRecord"/>, and what each of them runs.</summary>
internal static class ClusterRoles
{
    public static Member? Find(this ClusterRecord cluster, string node) => cluster.Members.FirstOrDefault(member => member.Name == node);

    public static Member Get(this ClusterRecord cluster, string node) =>
        cluster.Find(node) ?? throw new SetupException($"{node} is not a member of cluster {cluster.Name}");

    public static bool IsServer(this ClusterRecord cluster, string node) => cluster.Servers.Contains(node);

    /// <summary>True for the machines that run a quorum replica: the servers and the witness.</summary>
    public static bool RunsReplica(this ClusterRecord cluster, string node) => cluster.IsServer(node) || node == cluster.Witness;

    /// <summary>True for the witness, once it has lost the credentials that release 0.5.0 gave it.</summary>
    public static bool OnlyVotes(this ClusterRecord cluster, string node) =>
        node == cluster.Witness && cluster.Identities == IdentityStep.Enforced;

    /// <summary>True if a witness can have written to etcd.</summary>
    public static bool DistrustsEtcd(this ClusterRecord cluster) => cluster.Witness is not null || cluster.HadWitness;

    public static bool RunsEtcd(this ClusterRecord cluster, string node) => cluster.RunsReplica(node) && !cluster.UsesExistingDatabase;

    public static bool RunsDatabase(this ClusterRecord cluster, string node) => cluster.IsServer(node) && !cluster.UsesExistingDatabase;

    public static bool RunsBroker(this ClusterRecord cluster, string node) => cluster.IsServer(node) && cluster.Broker is null;

    public static string[] JoinedServers(this ClusterRecord cluster) =>
        [.. cluster.Servers.Where(server => cluster.Find(server) is not null)];

    /// <summary>The servers that have joined. On a plain node, whose copy lists no other member, these are all servers.</summary>
    public static string[] KnownServers(this ClusterRecord cluster) =>
        cluster.JoinedServers() is [_, ..] joined ? joined : [.. cluster.Servers];

    /// <summary>Adds the witness, if there is one, to a list of servers.</summary>
    public static string[] WithWitness(this ClusterRecord cluster, IEnumerable<string> servers) =>
        cluster.Witness is null ? [.. servers] : [.. servers, cluster.Witness];
}
