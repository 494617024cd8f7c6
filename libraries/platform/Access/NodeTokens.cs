using Quorate.Contracts;

namespace Quorate.Hosting.Access;

/// <summary>Decides for which node a token of the role node may send heartbeats.</summary>
internal static class NodeTokens
{
    /// <summary>A token speaks for the node after which it is named. Nodes without such a token can share another.</summary>
    /// <param name="token">The name of the caller's token.</param>
    /// <param name="node">The node that the heartbeat names.</param>
    /// <param name="tokens">All accepted tokens.</param>
    /// <param name="nodes">The nodes of the configuration.</param>
    /// <param name="maySharedExist">False where every node gets a token of its own, so that the witness's is none to share.</param>
    public static bool MaySpeakFor(string token, NodeName node, TokenTable tokens, IEnumerable<NodeName> nodes, bool maySharedExist)
    {
        if (IsNamed(token, node) || !maySharedExist)
        {
            return IsNamed(token, node);
        }

        // The only token is the shared one, whatever its name.
        string[] others = [.. tokens.All.Where(each => each.Role == ApiRole.Node && each.Name != token).Select(each => each.Name)];
        return others.Length == 0 || (!others.Any(other => IsNamed(other, node)) && !nodes.Any(each => IsNamed(token, each)));
    }

    private static bool IsNamed(string token, NodeName node) => token.Equals(node.Value, StringComparison.OrdinalIgnoreCase);
}
