namespace Quorate.Machine.Core.Layout;

/// <summary>Computes the revisions of a <see cref="ClusterRecord"/> in which an upgraded cluster limits its machines.</summary>
internal static class IdentitySteps
{
    /// <summary>The plain nodes for which the cluster still waits.</summary>
    public static string[] Pending(ClusterRecord cluster) =>
        [.. (cluster.Unconfirmed ?? []).Where(node => cluster.Find(node) is not null && !cluster.RunsReplica(node))];

    public static ClusterRecord Confirm(ClusterRecord cluster, string node) => !Pending(cluster).Contains(node) ? cluster
        : cluster with { Revision = cluster.Revision + 1, Unconfirmed = [.. Pending(cluster).Except([node])] };

    /// <summary>Begins the next step. Returns the same record if that is not due.</summary>
    /// <param name="cluster">The newest record.</param>
    /// <param name="revision">One that every server and the witness have, while they run this release.</param>
    public static ClusterRecord Advance(ClusterRecord cluster, long revision) => cluster switch
    {
        _ when cluster.Revision != revision => cluster,
        { Identities: IdentityStep.None } => cluster with
        {
            Revision = revision + 1,
            Identities = IdentityStep.Offered,
            Unconfirmed = [.. cluster.Members.Select(member => member.Name).Where(name => !cluster.RunsReplica(name))],
        },
        { Identities: IdentityStep.Offered, Rotation: RotationStep.None } when Pending(cluster) is [] => cluster with
        {
            Revision = revision + 1,
            Identities = IdentityStep.Enforced,
            Unconfirmed = null,
            WitnessKnewSecrets = cluster.Witness is not null,
        },
        _ => cluster,
    };
}
