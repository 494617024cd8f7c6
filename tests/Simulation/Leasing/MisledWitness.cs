using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Peers;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>The mutations that give a replica's silence witness wrong input.</summary>
internal sealed class MisledWitness(World world, SilenceWitness witness, bool isOldVersion) : ISilenceWitness
{
    public void Hear(NodeHeartbeat heartbeat) =>
        witness.Hear(world.Breaks(Mutation.SilenceAboveHeard) ? heartbeat with { Sequence = long.MaxValue } : heartbeat);

    public Reading Annotate(Reading reading) => Mislead(reading with
    {
        // An older release reads no replica sets, and does not publish this.
        Unrenewable = !world.HasSuccessors || isOldVersion ? []
            : world.Breaks(Mutation.LostSuccessorCleared) ? [.. reading.Rows.Select(row => row.Incarnation)] : reading.Unrenewable,
    });

    private Reading Mislead(Reading reading) =>
        world.Breaks(Mutation.GapRestartsSilence) ? reading
        : world.Breaks(Mutation.LateLinkIsLost) ? witness.Annotate(reading) with { IsolatedUntil = null }
        : world.Breaks(Mutation.SilenceWithoutTrust)
            ? witness.Annotate(reading with { Arbiter = reading.Arbiter with { IsTrusted = true } }) with { Arbiter = reading.Arbiter }
        : witness.Annotate(reading);
}
