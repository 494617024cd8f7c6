using Quorate.Hosting.Access;

namespace Quorate.Machine.Core.Layout;

/// <summary>Decides what the API token of each machine may do.</summary>
internal static class MachineTokens
{
    /// <summary>The tokens that the scheduler and the quorum replica of a machine accept.</summary>
    public static IEnumerable<AccessToken> AcceptedBy(ClusterRecord cluster, string node) =>
    [
        .. from member in cluster.AcceptedBy(node)
           where !cluster.OnlyVotes(member.Name)
           select Token(ApiRole.Node, member.Name, member.NodeToken()),
        .. from member in cluster.AcceptedBy(node)
           where cluster.IsServer(node)
           select Token(RoleOf(cluster, member.Name), $"root@{member.Name}", member.OperatorToken()),
        new(ApiRole.Metrics, "prometheus", ScrapeJob.HashOfToken(cluster)),
    ];

    private static string RoleOf(ClusterRecord cluster, string node) =>
        cluster.IsServer(node) || cluster.Identities != IdentityStep.Enforced ? ApiRole.Operator : ApiRole.Machine;

    private static AccessToken Token(string role, string name, string secret) => new(role, name, AccessToken.HashOf(secret));
}
