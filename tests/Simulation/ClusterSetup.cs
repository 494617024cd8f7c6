using Quorate.Model.Configuration;
using Quorate.Tests.Simulation.Clones;
using Quorate.Tests.Simulation.Edits;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Leasing;

namespace Quorate.Tests.Simulation;

/// <summary>What a cluster is installed with. The lease time is in milliseconds.</summary>
internal sealed record ClusterSetup(ClusterConfiguration Configuration, bool IsSelfFencing, int Ttl, int QuorumReplicas)
{
    /// <summary>Nodes self-fence, have fence devices, both, or neither. One lease time is shorter than a joining node's pauses.</summary>
    public static ClusterSetup Draw(World world)
    {
        bool isSelfFencing = world.Chance.PerThousand(550);
        bool hasDevices = world.Chance.PerThousand(isSelfFencing && !world.HasEdits ? 300 : 650) || world.HasSuccessors;
        ClusterConfiguration plain = RandomConfiguration.Of(world.Chance, hasDevices);
        plain = world.HasEdits ? EditedConfiguration.Draw(world.Chance, plain) : plain;
        if (world.HasChangingTerms)
        {
            return new(TermChanges.With(plain, ttl: 2_000, rideThrough: 4_000), isSelfFencing, Ttl: 2_000, QuorumReplicas: 3);
        }

        return new(
            world.HasClones ? CloneConfiguration.Draw(world, plain) : plain, isSelfFencing,
            world.Chance.OneOf([2_000, 2_000, 2_000, 600]),
            world.HasSuccessors || (world.HasFailsafe && world.Chance.PerThousand(700)) ? 3 : 2);
    }
}
