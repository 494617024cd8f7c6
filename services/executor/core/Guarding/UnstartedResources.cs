using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Deltas;

namespace Quorate.Executor.Core.Guarding;

/// <summary>Tracks the resources of a journaled start that cannot have started: it did not reach them, or their agent refused.</summary>
/// <remarks>
/// For these, a monitor that says "not installed" or "not configured" verifies the stop (rule S9). The list shrinks in memory during
/// a start, which thus needs no disk write per resource. A guard that reads the journal therefore trusts only <see cref="Settled"/>.
/// </remarks>
public static class UnstartedResources
{
    /// <summary>True if the resource is listed.</summary>
    public static bool Contains(JournalEntry? entry, string resource) => entry?.Unstarted?.Contains(resource) == true;

    /// <summary>True if the resource is listed, or was stopped since its start.</summary>
    public static bool IsAtRest(JournalEntry? entry, string resource) =>
        Contains(entry, resource) || entry?.Missing.Contains(resource) == true;

    /// <summary>The list, unless a start is in progress and the list on disk may be out of date.</summary>
    public static IReadOnlyList<string> Settled(JournalEntry entry) =>
        entry.Outcome is not null || entry.Action == NodeAction.Stop ? entry.Unstarted ?? [] : [];

    /// <summary>The entry before an agent acts on the resource.</summary>
    public static JournalEntry Without(JournalEntry entry, string resource) => entry with
    {
        Missing = entry.Missing.Remove(resource),
        Unstarted = entry.Unstarted?.Where(other => other != resource).ToArray(),
    };

    /// <summary>The entry after an agent has refused to start a resource that was not running.</summary>
    public static JournalEntry With(JournalEntry entry, string resource) =>
        Contains(entry, resource) ? entry : entry with { Unstarted = [.. entry.Unstarted ?? [], resource] };

    /// <summary>The entry after a boot, which has ended everything that was started.</summary>
    public static JournalEntry AfterBoot(JournalEntry entry) => entry with
    {
        Missing = [.. ResourcesOf(entry.Monitor)],
        Unstarted = ResourcesOf(entry.Monitor),
        IsOfEarlierBoot = true,
    };

    /// <summary>The list when an operation begins. A guest that arrived by migration runs before its start.</summary>
    internal static IReadOnlyList<string>? AfterBegin(JournalEntry? known, GuardRequest.Begin begin) => begin.Action switch
    {
        NodeAction.Start when begin.Adopts => null,
        NodeAction.Start when known is not { Action: NodeAction.Receive, IsStopProven: false } => ResourcesOf(begin.Monitor),
        NodeAction.Condstart when known is not null =>
            [.. ResourcesOf(begin.Monitor).Except(ResourcesOf(known.Monitor).Except(known.Unstarted ?? []))],
        NodeAction.Condstop => known?.Unstarted?.Intersect(ResourcesOf(begin.Monitor)).ToArray(),
        NodeAction.Stop => known?.Unstarted,
        _ => null,
    };

    /// <summary>The list when an operation ends. A change that succeeds may have left additions stopped.</summary>
    internal static IReadOnlyList<string>? AfterFinish(JournalEntry known, GuardRequest.Finish finish) =>
        finish.Outcome != OperationOutcome.Succeeded || known.Action == NodeAction.Condstop ? known.Unstarted
        : known.Tree is { } tree && finish.LeftStopped is { } left
            ? known.Unstarted?.Intersect(ChangePlan.SubtreesOf(tree, left).Select(node => node.Label)).ToArray()
            : null;

    private static string[] ResourcesOf(IEnumerable<AgentInvocation> runs) => [.. runs.Select(run => run.Resource).Distinct()];
}
