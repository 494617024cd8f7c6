using Quorate.Contracts.V1;

namespace Quorate.Model;

/// <summary>The failed health checks of a node without the bus. Quorum replicas add them to its heartbeats.</summary>
internal static class BusProblems
{
    /// <summary>The incarnation may have services. It loses its lease if the silence lasts.</summary>
    public static NodeProblem Silent { get; } = new()
    {
        Check = "bus-silent",
        Reason = "it has lost the bus, which other nodes still use; check its connection to the active broker",
        BlocksStarts = true,
    };

    /// <summary>The incarnation has had this problem since it joined, so it has no services.</summary>
    public static NodeProblem Rejoined { get; } = new()
    {
        Check = "bus",
        Reason = "it receives nothing over the bus; check its connection to the active broker",
        BlocksStarts = true,
    };

    public static bool IsSilent(IEnumerable<NodeProblem>? problems) => problems?.Any(problem => problem.Check == Silent.Check) == true;

    public static bool HasRejoined(IEnumerable<NodeProblem>? problems) => problems?.Any(problem => problem.Check == Rejoined.Check) == true;
}
