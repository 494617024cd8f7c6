using Quorate.Contracts.V1;

namespace Quorate.Executor.Service.Health;

/// <summary>This node's failed health checks, which every heartbeat reports (docs/recovery.md). Thread-safe.</summary>
internal sealed class NodeHealth(ILogger logger)
{
    private readonly Lock _gate = new();
    private volatile NodeProblem[] _problems = [];

    /// <summary>Sorted by check; null if the node is healthy.</summary>
    public IReadOnlyList<NodeProblem>? Problems => _problems is { Length: > 0 } problems ? problems : null;

    /// <summary>See <see cref="NodeHeartbeat.HeuristicsPending"/>. Read it before <see cref="Problems"/>.</summary>
    public bool AreHeuristicsPending { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Adds or replaces the problem of one check. Keep the reason stable: each change is a new membership generation.</summary>
    public void Report(NodeProblem problem)
    {
        if (Replace(problem.Check, [problem]))
        {
            logger.HealthCheckFailed(problem.Check, problem.Reason);
        }
    }

    /// <summary>Removes the problem of one check, if there is one.</summary>
    public void Clear(string check)
    {
        if (Replace(check, []))
        {
            logger.HealthCheckPassed(check);
        }
    }

    private bool Replace(string check, NodeProblem[] with)
    {
        lock (_gate)
        {
            NodeProblem[] before = _problems;
            _problems = [.. before.Where(known => known.Check != check).Concat(with).OrderBy(known => known.Check, StringComparer.Ordinal)];
            return !before.SequenceEqual(_problems);
        }
    }
}
