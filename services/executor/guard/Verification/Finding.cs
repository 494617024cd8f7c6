using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>The result of a system check, with the commands that remove what it found.</summary>
internal sealed record Finding(SystemState State, string Detail = "")
{
    public static readonly Finding Absent = new(SystemState.Absent);

    public static readonly Finding Inconclusive = new(SystemState.NotChecked);

    /// <summary>Removes the leftover in an orderly way; null if that is not safe.</summary>
    public Func<Task>? RemoveAsync { get; init; }

    /// <summary>Ends a guest or unit at once; null for other resources.</summary>
    public Func<Task>? ForceAsync { get; init; }
}
