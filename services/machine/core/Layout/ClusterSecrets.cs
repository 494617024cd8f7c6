namespace Quorate.Machine.Core.Layout;

/// <summary>Gives access to the <see cref="Secrets"/> of a record, which only the servers hold.</summary>
internal static class ClusterSecrets
{
    public static Secrets RequireSecrets(this ClusterRecord cluster) => cluster.Secrets
        ?? throw new SetupException($"this machine is not a server; run the command on one of {string.Join(", ", cluster.Servers)}");

    /// <summary>A password that only Quorate uses. It depends on the founding, so a restore changes it.</summary>
    public static string InternalPassword(this ClusterRecord cluster, string purpose) =>
        cluster.RequireSecrets().For(cluster.Founding == 0 ? purpose : $"{purpose} of founding {cluster.Founding}");

    /// <summary>The copy that a member may hold. Only that of a server has the secrets, and a plain node's has no other members.</summary>
    public static ClusterRecord CopyFor(this ClusterRecord cluster, string node) => cluster.OnlyVotes(node)
        ? cluster with
        {
            Secrets = null,
            RmtabPassword = "",
            MetricsTokenHash = Convert.ToHexString(ScrapeJob.HashOfToken(cluster)),
            Members = [.. cluster.Members.Select(member => member.Name == node ? member : member.BeforeWitness())],
        }
        : cluster.RunsReplica(node) ? cluster : cluster with { Secrets = null, Members = [cluster.Get(node)] };

    /// <summary>The member with the secrets that it shows to another machine.</summary>
    public static Member Toward(this ClusterRecord cluster, Member member, string? other) =>
        other is not null && other != member.Name && cluster.Identities != IdentityStep.None
        && (other == cluster.Witness || (cluster.Witness is null && other == cluster.PlannedWitness)) ? member.BeforeWitness() : member;

    /// <summary>Each member once for each of its secrets that a machine accepts, from that machine's copy.</summary>
    public static IEnumerable<Member> AcceptedBy(this ClusterRecord cluster, string node) =>
        cluster.Members.SelectMany(member => member.Identities()).SelectMany(member =>
            node == cluster.Witness && cluster.Secrets is not null ? [member, member.BeforeWitness()] : (Member[])[member]);
}
