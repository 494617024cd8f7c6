using System.Collections.Immutable;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Core.Containers;

/// <summary>A container as its engine last described it.</summary>
/// <param name="Id">All 64 digits, which are also in the path of its cgroup.</param>
/// <param name="Name">Its name.</param>
/// <param name="State">The engine's word.</param>
/// <param name="Restarts">It has a restart policy, so the engine would undo a kill.</param>
/// <param name="IsVisible">The guard has seen a process of it. Only then does the lack of one prove something.</param>
internal sealed record KnownContainer(string Id, string Name, string State, bool Restarts, bool IsVisible)
{
    public bool IsNew => State is "created" or "configured" or "initialized";

    public bool IsActive => !IsNew && State is not ("exited" or "stopped" or "dead");

    /// <summary>It may run, now or later, even if the kernel shows no process of it.</summary>
    public bool NeedsEngine => IsActive && (Restarts || !IsVisible);
}

/// <summary>What a guard knows of one resource's containers, so that it can verify their stop without the engine (rule S9).</summary>
/// <param name="Containers">From the engine's last response.</param>
/// <param name="IsStarting">The engine may still carry out a start whose agent was killed.</param>
internal sealed record ContainerRecord(ImmutableArray<KnownContainer> Containers, bool IsStarting)
{
    public static ContainerRecord Empty { get; } = new([], IsStarting: false);

    public bool NeedsEngine => IsStarting || Containers.Any(container => container.NeedsEngine);

    /// <summary>Takes in a response of the engine. A container that it has forgotten is kept for as long as it has processes.</summary>
    public ContainerRecord Observe(IReadOnlyList<KnownContainer> listed, Func<string, bool> isAlive) => new(
        [
            .. listed.Select(seen => seen with
            {
                IsVisible = isAlive(seen.Id) || Containers.Any(known => known.Id == seen.Id && known.IsVisible),
            }),
            .. Containers.Where(known => isAlive(known.Id) && listed.All(seen => seen.Id != known.Id)),
        ],
        IsStarting && listed.Any(seen => seen.IsNew));

    /// <summary>Judges whether anything runs or may still start.</summary>
    /// <param name="isAlive">Whether the kernel has a process of a container.</param>
    /// <param name="silence">Why the engine has not confirmed this record just now; null if it has.</param>
    public (SystemState State, string Detail) Judge(Func<string, bool> isAlive, string? silence)
    {
        if (Containers.FirstOrDefault(container => isAlive(container.Id)) is { } alive)
        {
            return (SystemState.Present, $"container {alive.Name} has processes ({silence ?? alive.State})");
        }

        string? doubt = Containers.FirstOrDefault(container => container.NeedsEngine) is { } open
            ? $"container {open.Name} {(open.Restarts ? "has a restart policy" : $"is {open.State}")}"
            : IsStarting ? "an interrupted start may still take effect" : null;
        return doubt is null ? (SystemState.Absent, "")
            : silence is null ? (SystemState.Present, doubt)
            : (SystemState.Unknown, $"{doubt}, and {silence}");
    }

    /// <summary>True if every container that ran at the engine's last response still has processes.</summary>
    public bool IsUnchanged(Func<string, bool> isAlive) => !IsStarting && Containers.Any(container => container.IsActive)
        && Containers.All(container => !container.IsActive || isAlive(container.Id));
}
