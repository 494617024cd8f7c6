using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Reports of quorum replicas about generation 1. The ttl is ten minutes, so that none expires on a slow machine.</summary>
internal static class ReplicaReports
{
    private static readonly ReplicaStatus WithoutDatabase = new() { TtlMilliseconds = 600_000, Extensions = [] };

    public static ArbiterSeen WithoutStatus(string replica) => new()
    {
        Replica = replica,
        Era = 1,
        Sequence = 1,
        Generation = 1,
        Stored = new ArbiterPoint { Era = 1, Sequence = 1, Generation = 1 },
    };

    public static ArbiterSeen Current(string replica) =>
        WithoutStatus(replica) with { Status = WithoutDatabase with { DatabaseAgeMilliseconds = 0 } };

    /// <summary>One of the two votes that extend the lease of n1, valid for 8 s.</summary>
    public static ArbiterSeen Extending(string replica) => WithoutStatus(replica) with
    {
        Status = WithoutDatabase with
        {
            Extensions = [new() { Node = new("n1"), Voter = replica, VotesNeeded = 2, RemainingMilliseconds = 8000 }],
        },
    };
}
