using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Scheduler.Core;

/// <summary>Interprets the responses of a search together.</summary>
internal sealed class FoundCopies
{
    private readonly ImmutableArray<CopySearch.Response> _responses;

    public FoundCopies(ImmutableArray<CopySearch.Response> responses)
    {
        _responses = [.. responses.OrderBy(response => response.Node)];
        Copies =
        [
            .. from response in _responses
               let resources = RunningOf(response).Where(found => !IsHook(found)).ToImmutableArray()
               where !resources.IsEmpty && response.Finding is { IsJournaled: false }
               select new Copy(response.Node, response.Incarnation, resources, response.Finding is { IsComplete: true }),
        ];
    }

    /// <summary>In the order of their nodes.</summary>
    public ImmutableArray<Copy> Copies { get; }

    /// <summary>Why the service can be neither started nor adopted; null if every node could tell and at most one has a copy.</summary>
    public string? Obstacle => Undecided ?? Leftover ?? Several;

    private string? Undecided => _responses.FirstOrDefault(response => response.Finding?.Problem is not null) is { } response
        ? $"{response.Node} cannot tell whether the service runs there ({response.Finding?.Problem}); "
            + $"correct that, or stop Quorate on {response.Node}"
        : null;

    /// <summary>Such a copy is under its node's guard, and the scheduler stops it like any second copy.</summary>
    private string? Leftover =>
        _responses.FirstOrDefault(response => response.Finding is { IsJournaled: true, Running.Count: > 0 }) is { } response
            ? $"an earlier start or migration on {response.Node} is not verified stopped yet"
            : null;

    private string? Several => Copies.Length < 2 ? null
        : $"it already runs outside cluster control on {string.Join(" and ", Copies)}; stop it on all nodes but one"
            + (Copies.SelectMany(copy => copy.Resources).FirstOrDefault(found => found.MayBeHook) is { } script
                ? $". If {script.Resource} always reports that it runs (a hook script), set __trust_stop=\"1\" on it"
                : "");

    private static IReadOnlyList<FoundResource> RunningOf(CopySearch.Response response) => response.Finding?.Running ?? [];

    /// <summary>
    /// A script that reports "running" on every node does not show where the service runs, and starting it adds no copy. It could also be
    /// a daemon that runs everywhere, so it is disregarded only if a stop did not change its status, or other resources can decide.
    /// </summary>
    private bool IsHook(FoundResource found) =>
        IsEverywhere(found) && (Survived(found) || (_responses.Length > 1 && !_responses.All(HasOnlyUbiquitousScripts)));

    private bool IsEverywhere(FoundResource found) =>
        _responses.All(response => RunningOf(response).Any(other => other.MayBeHook && other.Resource == found.Resource));

    private bool Survived(FoundResource found) =>
        _responses.All(response => RunningOf(response).Any(other => other.SurvivedStop && other.Resource == found.Resource));

    private bool HasOnlyUbiquitousScripts(CopySearch.Response response) =>
        response.Finding is { IsComplete: true } && RunningOf(response).All(IsEverywhere);

    /// <summary>What one node runs of the service.</summary>
    internal sealed record Copy(NodeName Node, Incarnation Incarnation, ImmutableArray<FoundResource> Resources, bool IsComplete)
    {
        public override string ToString() => $"{Node} ({string.Join(", ", Resources.Select(found => found.Resource))})";
    }
}
