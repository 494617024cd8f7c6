using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Core.Failsafe;

/// <summary>Which nodes may start services on an extended lease (rule S15).</summary>
internal static class ExtendedStarts
{
    /// <summary>A fabric or SCSI fence leaves the node running, so that a late start could duplicate an address.</summary>
    /// <returns>Null if the kind of the node's devices is unknown.</returns>
    public static bool? ArePermitted(NodeName name, ClusterConfiguration configuration, PowerFencing? powerFencing) =>
        configuration.FindNode(name) switch
        {
            null or { HasUnfencing: true } => false,
            { HasFenceDevice: false } => true,
            _ => powerFencing?.Of(name, configuration),
        };
}
