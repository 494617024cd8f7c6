using Quorate.Contracts;
using Quorate.Tests.Simulation.Engine;
using static Quorate.Tests.Simulation.Checks.CheckedService;

namespace Quorate.Tests.Simulation.Checks;

/// <summary>Times are seconds. With the default settings, a daemon has 180 s to start, and three failures take 20 to 30 s.</summary>
public sealed class When_a_request_check_fails
{
    private const int AllNodesTried = 720;

    [Theory]
    [InlineData(Busy)]
    [InlineData(Refuses)]
    public void One_that_has_never_passed_restarts_nothing_even_after_a_move(int response)
    {
        CheckedService web = new() { Response = (_, _) => response };

        web.Wait(240).Command("relocate", "n2").Wait(240);

        Assert.Equal(["n1", "n2"], web.Starts);
        Assert.Equal(CheckResult.Failed, web.Status.CheckResult);
        Assert.Equal(("service-degraded", "warning"), (web.Finding?.Code, web.Finding?.Severity));
        Assert.Contains("has never passed", web.Finding?.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void It_counts_once_it_has_passed()
    {
        CheckedService web = new CheckedService { Response = (_, _) => Busy }.Wait(90);
        web.Response = (_, _) => Passes;

        web.Then((_, _) => web.Starts.Count == 1 ? null : Passes).Wait(70);

        Assert.Equal(["n1", "n1"], web.Starts);
        Assert.True(web.Works);
    }

    [Theory]
    [InlineData("", 3, Busy, "n1 n1 n2 n3")]
    [InlineData("", 3, null, "n1 n1 n2 n3")]
    [InlineData("max_restarts='3' restart_expire_time='600'", 3, Busy, "n1 n1 n2 n3")]
    [InlineData("recovery='relocate'", 3, Busy, "n1 n2 n3")]
    [InlineData("recovery='restart-from-failed'", 2, Busy, "n1 n1 n2")]
    [InlineData("", 1, Busy, "n1 n1")]
    [InlineData("", 1, null, "n1 n1")]
    public void On_every_node_the_service_stays_until_the_check_passes(string attributes, int nodes, int? response, string starts)
    {
        CheckedService web = new CheckedService(attributes, nodes: nodes).Then((_, _) => response).Wait(AllNodesTried + 240);
        (ServiceHealth? health, string? finding) = (web.Status.Health, web.Finding?.Text);

        web.Response = (_, _) => Passes;

        Assert.Equal(ServiceHealth.Degraded, health);
        Assert.Contains("fails on every node", finding, StringComparison.Ordinal);
        Assert.True(web.Wait(20).Works, web.Status.HealthReason);
        Assert.Equal(starts, string.Join(' ', web.Starts));
    }

    [Theory]
    [InlineData("hang", "n3")]
    [InlineData("crash", "n3")]
    [InlineData("relocate", "n1")]
    [InlineData("kill-executor", "")]
    public void A_service_that_stays_is_still_recovered_but_tries_no_node_again(string fault, string starts)
    {
        CheckedService web = new CheckedService().Then((_, _) => Busy).Wait(AllNodesTried);
        web.Starts.Clear();

        switch (fault)
        {
            case "hang": web.Response = (_, _) => web.Starts.Count == 0 ? null : Busy; break;
            case "crash": web.Owner.Crash(Name); break;
            case "relocate": web.Command("relocate", "n1"); break;
            default: web.Owner.Executor?.Kill(); break;
        }

        Assert.Equal(starts, string.Join(' ', web.Wait(60).Starts));
        Assert.Equal(starts, string.Join(' ', web.Wait(300).Starts));
        Assert.Contains("fails on every node", web.Finding?.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_later_fault_moves_it_again_although_another_check_never_passes()
    {
        CheckedService web = new CheckedService(resources: $"{Daemon}{Check}<check name='wrong' command='false'/>", nodes: 2).Wait(30);
        web.Response = (_, _) => Busy;
        web.Wait(480).Response = (_, _) => Passes;

        web.Wait(30).Response = (node, _) => node == "n2" ? Busy : Passes;

        Assert.Equal(["n1", "n1", "n2", "n2", "n1"], web.Wait(300).Starts);
    }

    [Fact]
    public void A_node_that_cannot_start_the_service_is_tried_once()
    {
        CheckedService web = new CheckedService(nodes: 2).Then((_, _) => Busy);

        web.Cluster.MachineOf(new("n2")).FailsStarts = true;

        Assert.Equal(["n1", "n1", "n2", "n1"], web.Wait(AllNodesTried).Starts);
        Assert.Equal(ServiceHealth.Degraded, web.Status.Health);
    }

    [Theory]
    [InlineData(Refuses)]
    [InlineData(Busy)]
    [InlineData(null)]
    public void A_slow_daemon_gets_its_time_whether_or_not_its_check_has_passed_before(int? meanwhile)
    {
        CheckedService web = new() { Response = (_, uptime) => uptime < 75 ? meanwhile : Passes };
        Assert.True(web.Wait(110).Works);

        web.Command("restart").Wait(60);

        Assert.Contains("start_period", web.Status.HealthReason, StringComparison.Ordinal);
        Assert.True(web.Wait(40).Works);
        Assert.Equal(["n1", "n1"], web.Starts);
    }

    [Fact]
    public void A_daemon_that_never_responds_on_its_new_node_moves_on()
    {
        CheckedService web = new CheckedService().Then((node, _) => node == "n2" ? Refuses : Passes);

        web.Owner.SwitchOff("power loss");

        Assert.True(web.Wait(260).Works, web.Status.HealthReason);
        Assert.Equal(["n1", "n2", "n3"], web.Starts);
    }

    [Fact]
    public void A_restarted_executor_remembers_that_it_has_passed()
    {
        CheckedService web = new CheckedService(nodes: 1).Then((_, _) => null);

        web.Owner.Executor?.Kill();

        Assert.Equal(["n1", "n1"], web.Wait(260).Starts);
    }

    [Theory]
    [InlineData("__independent_subtree='1'", "n1 n1")]
    [InlineData("__independent_subtree='2'", "n1")]
    [InlineData("__independent_subtree='2' __max_restarts='3' __restart_expire_time='600'", "n1 n1")]
    [InlineData("__independent_subtree='1' __max_restarts='3' __restart_expire_time='600'", "n1 n1 n2")]
    public void A_subtree_is_restarted_once_and_never_left_stopped(string attributes, string starts)
    {
        string resources = $"<ocf name='app' agent='test:Thing' {attributes}>{Check}</ocf>";
        CheckedService web = new CheckedService(resources: resources, nodes: 2).Then((_, _) => Busy).Wait(AllNodesTried);

        web.Response = (_, _) => Passes;

        Assert.True(web.Wait(20).Works, web.Status.HealthReason);
        Assert.Equal(starts, string.Join(' ', web.Starts));
    }

    [Fact]
    public void A_frozen_service_is_recovered_only_after_it_is_unfrozen()
    {
        CheckedService web = new CheckedService().Then((_, _) => null);
        Assert.Equal(["n1"], web.Command("freeze").Wait(300).Starts);

        web.Command("unfreeze");

        Assert.Equal(["n1", "n1"], web.Wait(30).Starts);
    }

    [Fact]
    public void A_failure_that_ends_within_a_database_outage_restarts_nothing()
    {
        CheckedService web = new CheckedService().Then((_, _) => Busy);
        Host[] others = [.. web.Cluster.Hosts.Where(host => host != Host.Database)];
        Array.ForEach(others, host => web.Cluster.Network.Cut(host, Host.Database, isCut: true));
        web.Wait(45).Response = (_, _) => Passes;

        web.Wait(15).Cluster.Network.HealAll();

        Assert.True(web.Wait(30).Works, web.Status.HealthReason);
        Assert.Equal(["n1"], web.Starts);
    }
}
