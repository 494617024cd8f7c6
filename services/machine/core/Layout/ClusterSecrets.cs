namespace Quorate.Machine.Core.Layout;

/// <summary>Gives access to the <see cref="Secrets"/> of a record, which only the servers and the witness hold.</summary>
internal static class ClusterSecrets
{
    public static Secrets RequireSecrets(this ClusterRecord cluster) => cluster.Secrets
        ?? throw new SetupException($"this machine is not a server; run the command on one of {string.Join(", ", cluster.Servers)}");

    /// <summary>A password that only Quorate uses. It depends on the founding, so a restore changes it.</summary>
    public static string InternalPassword(this ClusterRecord cluster, string purpose) =>
        cluster.RequireSecrets().For(cluster.Founding == 0 ? purpose : $"{purpose} of founding {cluster.Founding}");

    /// <summary>The copy that a member may hold. That of a plain node has no secrets and no other members.</summary>
    public static ClusterRecord CopyFor(this ClusterRecord cluster, string node) =>
        cluster.RunsReplica(node) ? cluster : cluster with { Secrets = null, Members = [cluster.Get(node)] };
}
