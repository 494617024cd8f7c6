using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Executor.Service.Health;
using Quorate.Model.Configuration;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Executor;

public sealed class When_a_heuristic_hangs
{
    [Fact]
    public async Task It_is_killed_and_the_next_run_can_pass()
    {
        string flag = Path.GetTempFileName();
        Heuristic heuristic = new($"[ ! -e '{flag}' ] || sleep 600", 1, TimeSpan.FromMilliseconds(50), 3, TimeSpan.FromMilliseconds(500));
        NodeHealth health = new(NullLogger.Instance) { AreHeuristicsPending = true };
        await using HeuristicRunner runner = new(new TieBreaker(1, 2, 1, [heuristic]), health, NullLogger.Instance);

        await GuardedNode.UntilAsync(() => !health.AreHeuristicsPending, "the heuristic times out");
        Assert.Equal(TieBreaker.FailedCheck, Assert.Single(health.Problems ?? []).Check);
        File.Delete(flag);

        await GuardedNode.UntilAsync(() => health.Problems is null, "the heuristic passes");
    }
}
