using Quorate.Machine.Core.Returning;
using Quorate.Tests.Simulation.Failover;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>Decides which commits a rollback may cost: those on no other disk, and none that a running machine knows of.</summary>
/// <remarks>A server that was off meanwhile must keep its newer copy until the operator decides.</remarks>
internal sealed class RollbackJudge(Site site, SiteMachine victim)
{
    /// <summary>The longest time from a survey to the promotion.</summary>
    private const int SurveyAgeMax = 12_000;

    private readonly Dictionary<SiteMachine, long> _offAt = [];
    private readonly Dictionary<SiteMachine, CommitPosition> _seen = [];
    private readonly List<PostgresServer> _kept = [];

    public void Begin()
    {
        if (!site.Servers.Any(server => server.Postgres.HasData && site.Database.IsCurrent(server.Postgres))
            || site.Commits.CountMissing(site.Furthest) > 0)
        {
            site.World.Tell($"the last commits were only on the disk of {victim.Name}");
            site.Commits.AcceptLoss(site.Furthest);
        }

        foreach (SiteMachine machine in site.Machines)
        {
            var saved = site.Cluster.SavedPositions.GetValueOrDefault(machine.QuorumHost);
            _seen[machine] = new(saved.Era, saved.Sequence);
            machine.Postgres.Promoting = () => Judge(machine);
        }

        Observe();
    }

    private void Judge(SiteMachine promoted)
    {
        var state = site.Database.StateOf(promoted.Postgres);
        SiteMachine[] knowing = [.. site.Machines.Where(machine => _seen[machine] > new CommitPosition(state.Era, state.Sequence))];
        if (site.Commits.CountMissing(promoted.Postgres) > 0
            && knowing.All(machine => site.World.Now - _offAt.GetValueOrDefault(machine, -SurveyAgeMax) < SurveyAgeMax))
        {
            site.World.Tell($"no running machine knows that {promoted.Name} is behind");
            site.Commits.AcceptLoss(promoted.Postgres);
            _kept.AddRange(knowing.Intersect(site.Servers).Where(each => _seen[each].Era == state.Era).Select(server => server.Postgres));
        }
    }

    private void Observe()
    {
        site.Machines.Where(machine => machine.Service!.Kernel.IsDead).ToList().ForEach(machine => _offAt[machine] = site.World.Now);
        _kept.RemoveAll(server => site.MachineOf(server.Host).Service!.Exclusion is not null);
        if (_kept.Find(server => server.Upstream is { } primary && server.StreamsFrom(primary)) is { } rewound)
        {
            site.World.Violate($"{site.Layout}: the newer database of {rewound.Name} is rewound unasked");
        }

        site.World.After(100, null, Observe);
    }
}
