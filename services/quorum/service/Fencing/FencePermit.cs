using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>
/// Keeps a replica of a pair from switching off the server with the only current database, which nobody could switch on again.
/// Only the ticker calls it.
/// </summary>
internal sealed class FencePermit(QuorateOptions options, ILogger logger)
{
    private HashSet<NodeName> _waiting = [];

    /// <summary>Returns the claims that this replica may work on, and logs once for each wait.</summary>
    public IEnumerable<FencingClaim> Filter(ImmutableArray<FencingClaim> due)
    {
        if (options.FencePermitFile.Length == 0)
        {
            return due;
        }

        FencingClaim[] others = [.. due.Where(claim => claim.Node.Value != options.Node)];
        bool isPermitted = others.Length == 0 || File.Exists(options.FencePermitFile);
        HashSet<NodeName> waiting = isPermitted ? [] : [.. others.Select(claim => claim.Node)];
        foreach (NodeName node in waiting.Except(_waiting))
        {
            logger.FencingNotPermitted(node.Value);
        }

        _waiting = waiting;
        return isPermitted ? others : [];
    }
}
