namespace Quorate.Tests.Simulation.Failover;

/// <summary>Checks that the newest primary has every acknowledged commit.</summary>
internal sealed class CommitJudge(IDatabaseServers cluster)
{
    private readonly HashSet<long> _acknowledged = [];

    public long LastAcknowledgedAt { get; private set; }

    /// <summary>An operator has accepted that the servers' histories may differ.</summary>
    public bool IsLossAccepted { get; private set; }

    /// <summary>Lets another judge accept a loss that has begun since its last review.</summary>
    public Action? BeforeCheck { get; set; }

    /// <summary>Gives up the commits that this server lacks.</summary>
    public void AcceptLoss(PostgresServer survivor)
    {
        IsLossAccepted = true;
        _acknowledged.IntersectWith(survivor.Log);
    }

    public void Acknowledge(long[] commits)
    {
        if (commits.Length > 0 && IsLackedByPrimary(commits))
        {
            // That can name another primary, so the condition is tested again below.
            BeforeCheck?.Invoke();
        }

        _acknowledged.UnionWith(commits);
        LastAcknowledgedAt = commits.Length > 0 ? cluster.World.Now : LastAcknowledgedAt;
        if (commits.Length > 0 && IsLackedByPrimary(commits))
        {
            cluster.World.Violate($"a former primary acknowledges commit {commits.Min()}, which {cluster.Primary?.Name} lacks");
        }
    }

    public int CountMissing(PostgresServer server) => _acknowledged.Except(server.Log).Count();

    public void RequireAllCommits(PostgresServer server, string occasion)
    {
        BeforeCheck?.Invoke();
        if (CountMissing(server) is > 0 and var lost)
        {
            cluster.World.Violate($"{server.Name} {occasion} without {lost} acknowledged commits");
        }
    }

    private bool IsLackedByPrimary(long[] commits) => cluster.Primary?.Log.BinarySearch(commits.Min()) < 0;
}
