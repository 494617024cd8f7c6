using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Failsafe;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Takeovers;

namespace Quorate.Quorum.Core.Witnesses;

/// <summary>What a server's replica tells the witness, which has neither the database nor the configuration (rule S20).</summary>
/// <param name="Machine">The server's node name.</param>
internal sealed record Briefing(string Machine)
{
    /// <summary>Null unless the server has just read the database.</summary>
    public BriefedTick? Tick { get; init; }

    /// <summary>The address of the database primary, if that is silent to the server.</summary>
    public string? SilentPrimary { get; init; }

    /// <summary>The server's own, which it asks the witness to second.</summary>
    public Ballot? Ballot { get; init; }
}

/// <summary>The part of a <see cref="Reading"/> on which the witness's votes depend.</summary>
/// <param name="Session">Of the witness's process, as the server knew it before the reading began.</param>
/// <param name="Position">Of the database. If that has lost commits, the highest position that the server knows.</param>
/// <param name="Ttl">The shortest lease time in use.</param>
/// <param name="Leases">The leases that may still be in use.</param>
internal sealed record BriefedTick(string Session, ArbiterSight Position, TimeSpan Ttl, ImmutableArray<BriefedLease> Leases)
{
    /// <inheritdoc cref="ArbiterState.IsTrusted"/>
    public bool IsTrusted { get; init; }

    /// <summary>False while the cluster is inquorate, locked or in maintenance mode.</summary>
    public bool PermitsFence { get; init; }

    public TimeSpan PostFailDelay { get; init; }
}

/// <summary>A <see cref="KnownLease"/> as the witness knows it.</summary>
internal sealed record BriefedLease(NodeName Node, Incarnation Incarnation, TimeSpan Ttl, TimeSpan StopTime, bool IsOpen)
{
    internal string Subject => FailsafeReport.SubjectOf(Node, Incarnation);

    /// <inheritdoc cref="KnownLease.Wait"/>
    internal TimeSpan Wait => Ttl + QuorumTiming.MarginFor(Ttl) + StopTime;
}

/// <summary>The witness's part in failsafe, as it responds to a briefing.</summary>
/// <param name="Id">Its ID in the nodes' replica sets.</param>
/// <param name="Session">Differs for each of its processes.</param>
/// <param name="Subjects">Of the failsafe reports that the server is to store for it.</param>
/// <param name="Extensions">The time since its last vote for each lease.</param>
internal sealed record WitnessReport(string Id, string Session, ImmutableArray<string> Subjects, ImmutableArray<NodeSilence> Extensions)
{
    /// <summary>The highest position of the database that it has been told (rule S14).</summary>
    public ArbiterPoint? Position { get; init; }
}
