using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Quorate.Executor.Core.Agents;

/// <summary>What one run of an agent gave.</summary>
public sealed record AgentResult
{
    public required AgentEnd End { get; init; }

    /// <summary>The exit code, 0 to 255; 5 for a missing agent; null where nothing exited.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The signal's number; null where none ended it.</summary>
    public int? Signal { get; init; }

    /// <summary>For an init script, a missing agent, or one that says "not installed": no start of the service was journalled, the agent was missing then and since, or the resource's own stop has returned 0 since, so it cannot run.</summary>
    /// <remarks>For any other <see cref="AgentMeaning.IsRefusal"/>: the journaled start did not start the resource.</remarks>
    public bool NeverStarted { get; init; }

    /// <summary>For a probe: the guard's own check of the resource. <see cref="Reason"/> names what it found.</summary>
    public SystemState SystemState { get; init; }

    /// <summary>The last <c>ocf-exit-reason:</c> line, or what the guard has to say; empty where there is none.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The first 64 KiB of standard output.</summary>
    public string Output { get; init; } = "";

    /// <summary>The first 64 KiB of standard error.</summary>
    public string Errors { get; init; } = "";

    /// <summary>The last 4 KiB of what did not fit into <see cref="Output"/>; null if all of it did.</summary>
    public string? OutputTail { get; init; }

    /// <summary>The same for <see cref="Errors"/>.</summary>
    public string? ErrorsTail { get; init; }

    /// <summary>How many bytes of output and errors were dropped beyond those.</summary>
    public long DroppedBytes { get; init; }

    public long DurationMilliseconds { get; init; }

    /// <summary>Changes to the resource's stored facts; null for none. An empty value removes a fact.</summary>
    /// <remarks>They count only on the owner, and within the bounds of <see cref="Operations.ResourceFacts"/>.</remarks>
    public ImmutableSortedDictionary<string, string>? Facts { get; init; }

    /// <summary>On a failed check: true if a restart on this node is not expected to help.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsAnotherNode { get; init; }

    /// <summary>On a degraded unit: it is being started or restarted, so this result does not show that it works.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnsettled { get; init; }

    /// <summary>On the check of a unit: a number that grows when systemd has restarted the unit or one of its parts.</summary>
    public long? ActiveSince { get; init; }

    /// <summary>True when the agent said that the action succeeded (exit code 0).</summary>
    public bool IsSuccess => End == AgentEnd.Exited && ExitCode == (int)OcfExitCode.Success;
}
