namespace Quorate.Machine.Core.Returning;

/// <summary>What a machine says about itself to any machine that asks. It has no secret.</summary>
/// <param name="Node">The machine that responds.</param>
internal sealed record MachineFacts(string Node)
{
    /// <summary>See <see cref="Layout.ClusterRecord.Founding"/>.</summary>
    public long Founding { get; init; }

    public long Revision { get; init; }

    /// <summary>Differs between two machines that have booted from copies of one disk.</summary>
    public string? Boot { get; init; }

    /// <summary>The boot of the machine that it reaches under the sender's name; null if none responds, or it did not look.</summary>
    public string? NamesakeBoot { get; init; }

    /// <summary>The sender's name and secret are those of a member.</summary>
    public bool KnowsSender { get; init; }

    /// <summary>A member has the sender's name.</summary>
    public bool HasNamesake { get; init; }

    /// <summary>Its founding has more than one server.</summary>
    public bool IsEstablished { get; init; }

    /// <summary>It is a server whose database has been in use since the boot.</summary>
    public bool HasServed { get; init; }

    public bool LacksDatabase { get; init; }

    /// <summary>The latest position that its quorum replica saw committed.</summary>
    public CommitPosition Acknowledged { get; init; }

    public DateTimeOffset AcknowledgedAt { get; init; }

    public IReadOnlyList<Resumption> Resumptions { get; init; } = [];

    public Exclusion? Exclusion { get; init; }
}

/// <summary>A server became the primary after a boot, and could not compare its database with that of another server.</summary>
/// <param name="Without">That server. The entry is kept until it has rejoined.</param>
/// <param name="From">The position at which the database continued.</param>
/// <param name="At">A position that was seen later can belong to the continued history.</param>
internal sealed record Resumption(string Without, CommitPosition From, DateTimeOffset At)
{
    public bool Omits(MachineFacts server) =>
        server.Node == Without && server.Acknowledged.Era == From.Era && server.Acknowledged > From && server.AcknowledgedAt < At;
}
