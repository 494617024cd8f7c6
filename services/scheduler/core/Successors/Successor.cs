using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core.Successors;

/// <summary>The incarnation that may start a service by itself once the owner has ended (rule S18).</summary>
/// <param name="Node">Its node.</param>
/// <param name="Incarnation">Which one.</param>
/// <param name="Epoch">Reserved for that start.</param>
/// <param name="ConfigurationDigest">Of a configuration that defines the service as it runs on the owner.</param>
/// <param name="ConfigurationVersion">Its version.</param>
internal sealed record Successor(NodeName Node, Incarnation Incarnation, long Epoch, string ConfigurationDigest, int ConfigurationVersion)
{
    /// <summary>The executor session to which the start was last sent. While it is null, no executor can take the start.</summary>
    public long? Session { get; init; }

    /// <summary>True if the executor's last report listed the start.</summary>
    public bool IsPrepared { get; init; }

    /// <summary>Why the start is being taken back; null while it stands.</summary>
    public string? Withdrawal { get; init; }

    /// <summary>When the executor first reported that it has taken the start.</summary>
    public DateTimeOffset? TakenAt { get; init; }

    /// <summary>The result of a stop on the owner, which counts once the withdrawal is confirmed.</summary>
    public OperationEnded? StopResult { get; init; }

    /// <summary>The responses to commands that forbid the start, which are sent once the withdrawal is confirmed.</summary>
    public ImmutableArray<Effect.Answer> Answers { get; init; } = [];

    /// <summary>When the first of the <see cref="Answers"/> began to wait.</summary>
    public DateTimeOffset? AnswersSince { get; init; }
}

/// <summary>What a successor reports of its start.</summary>
internal enum StartState
{
    Missing,
    Prepared,
    Withdrawn,
    Taken,
}
