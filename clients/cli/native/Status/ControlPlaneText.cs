using Quorate.Contracts.Views;

namespace Quorate.Cli.Status;

/// <summary>The control plane section of <c>quorate status</c>.</summary>
internal static class ControlPlaneText
{
    public static IEnumerable<string> Lines(ControlPlaneView plane) =>
    [
        "Control plane",
        .. plane.Servers is { } servers ? [$"  Servers:         {List([.. servers.Select(Summary)])}"] : (string[])[],
        .. plane.Witness is { } witness ? [$"  Witness:         {List([witness])}"] : (string[])[],
        $"  Quorum replicas: {List(plane.QuorumReplicas)}",
        $"  Schedulers:      {List(plane.Schedulers)}",
        $"  Database:        {List([plane.Database])}",
        $"  Brokers:         {List(plane.Brokers)}",
        .. plane.ActiveBroker is { } active ? [$"  Active broker:   {active}"] : (string[])[],
        $"  Failsafe:        {plane.Failsafe}"
            + (plane.FailsafeNodes.Count > 0 ? $" (extending the leases of {string.Join(", ", plane.FailsafeNodes)})" : ""),
    ];

    private static ComponentView Summary(ServerView server) => new()
    {
        Name = server.Name,
        State = server.State,
        Detail = server.Problems.Count == 0 ? null : string.Join(", ", server.Problems.Select(problem => problem.Kind).Distinct()),
    };

    private static string List(IReadOnlyList<ComponentView> components) => components.Count == 0
        ? "none reporting"
        : string.Join(", ", components.Select(part => $"{part.Name} {part.State}{(part.Detail is null ? "" : $" ({part.Detail})")}"));
}
