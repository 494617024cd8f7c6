using System.Collections.Immutable;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>The state of the database's servers just before one of them is fenced.</summary>
/// <param name="Keys">Patroni's keys.</param>
/// <param name="Voters">The voting members of etcd, which include a witness.</param>
/// <param name="Silent">The voters that did not respond.</param>
internal sealed record ServerFacts(PatroniKeys Keys, ImmutableArray<string> Voters, ImmutableArray<string> Silent)
{
    /// <summary>Why the database would stop without the server; null if it would continue.</summary>
    /// <param name="target">The server.</param>
    /// <param name="isPair">The survivor would found its own etcd cluster and commit alone.</param>
    public string? FindLossWithout(string target, bool isPair)
    {
        string[] inSync = [.. Keys.Synchronous.Append(Keys.SyncLeader).OfType<string>().Intersect(Keys.Members, Names)];
        if (Remaining(Voters) <= (isPair ? 0 : Voters.Length / 2))
        {
            return Silent.IsEmpty ? "etcd needs its vote" : $"etcd does not respond on {string.Join(" and ", Silent)}";
        }

        if (Remaining(inSync) == 0)
        {
            return "no other server has every commit";
        }

        // A new primary lists its standby only after a cycle, which must not delay the fencing of the old one.
        bool needsListing = Keys.SynchronousCount > 1 && inSync.Contains(target, Names);
        return Keys.IsStrict && !isPair && Remaining(needsListing ? inSync : Keys.Members) < 2
            ? "the primary would have no synchronous standby" : null;

        int Remaining(IEnumerable<string> servers) => servers.Except([target, .. Silent], Names).Count();
    }

    private static StringComparer Names => StringComparer.OrdinalIgnoreCase;
}
