using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Status;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_systemd_restarts_a_unit
{
    [Theory]
    [InlineData(10, "0 0", false, false)]
    [InlineData(10, "3", true, false)]
    [InlineData(10, "3 3", false, false)]
    [InlineData(10, "3 6", true, true)]
    [InlineData(10, "3 6 6", false, false)]
    [InlineData(10, "3 6 0", false, false)]
    [InlineData(30, "0 1 1 2", true, false)]
    [InlineData(1, "1 1 1 2 2", true, true)]
    public void Only_a_restart_before_it_has_settled_is_a_loop(int seconds, string counts, bool isUnsettled, bool isLoop)
    {
        RestartCount restarts = counts.Split(' ').Index().Aggregate(
            RestartCount.None, (seen, check) => seen.After($"NRestarts={check.Item}\nActiveState=active\n", check.Index * seconds * 1000));

        Assert.Equal((isUnsettled, isLoop), (restarts.IsUnsettled, restarts.IsLoop));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Before_its_first_check_a_restart_is_excused_only_if_it_was_found_running(bool wasRunning)
    {
        const string Text = """
            <cluster name="c" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes>
            <rm><service name="web"><systemd name="u" unit="u"/></service></rm></cluster>
            """;
        ResourceNode unit = ClusterConfigurationReader.Read(Text, ResourceTypeCatalog.BuiltIn).Configuration!.Services.Single().Tree.Children[0];
        AgentResult shown = new() { End = AgentEnd.Exited, ExitCode = 0 };
        UnitRestarts restarts = new();
        if (wasRunning)
        {
            restarts.NoteRunning(unit, shown with { Output = "NRestarts=2\nActiveState=active\n" }, 10_000);
        }

        bool isExcused = restarts.Excuses(unit, shown with { Output = "NRestarts=6\nActiveState=activating\n" }, 30_000, awaitsFirstCheck: true);

        Assert.Equal(wasRunning, isExcused);
    }

    [Fact]
    public void A_unit_without_a_count_is_settled() => Assert.False(RestartCount.None.After("ActiveState=active\n", 0).IsUnsettled);
}
