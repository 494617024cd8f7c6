using System.Net;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Maintenance;

public sealed class When_nodes_are_rolled(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact]
    public async Task Each_has_its_turn_and_the_service_returns()
    {
        await using PatchDay day = await PatchDay.StartAsync();

        Reply first = await day.PostAsync("roll", new { requestId = "r1", command = "echo done", reboots = true });
        Reply copy = await day.PostAsync("roll", new { requestId = "r1", command = "echo done", reboots = true });
        Reply second = await day.PostAsync("roll", new { reboots = true });
        RollView roll = await day.UntilRollIsAsync("completed");

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK, HttpStatusCode.Conflict], [first.Status, copy.Status, second.Status]);
        Assert.Equal(
            from node in (string[])["n2", "n3", "n1"] from act in (string[])["drain", "run", "reboot", "undrain"] select $"{act} {node}",
            day.Acts);
        Assert.All(roll.Nodes, node => Assert.Equal(("done", 0), (node.Step, node.ExitCode)));
        Assert.Equal(
            ["n1", "n2", "n1"],
            (await day.Cluster.HistoryAsync("web")).Where(step => step.To == ServiceState.Started).Select(step => step.Owner?.Value));
    }

    [Fact]
    [Trait("Level", "2")]
    public async Task A_failed_command_pauses_it_and_SQL_shows_neither_the_command_nor_its_output()
    {
        await using PatchDay day = await PatchDay.StartAsync(servers);

        await day.PostAsync("roll", new { command = "printf 'secret\\0'; exit 3", reboots = true, nodes = (string[])["n1"] });
        RollView paused = await day.UntilRollIsAsync("paused");

        Assert.Contains("failed on n1 with exit status 3", paused.Reason, StringComparison.Ordinal);
        Assert.Equal(["drain n1", "run n1"], day.Acts);
        string row = await day.Cluster.ScalarAsync<string>("SELECT roll::text FROM quorate.roll AS roll");
        Assert.Matches(",paused,.*,1,n1,running,3", row);
        Assert.DoesNotContain("secret", row, StringComparison.Ordinal);
        Assert.Contains(
            (await day.GetAsync<ClusterView>("status")).Findings ?? [],
            finding => finding.Code == "roll-paused" && finding.Text.Contains("n1 stays drained", StringComparison.Ordinal));

        await day.PostAsync("roll/resume");
        await day.UntilRollIsAsync("completed");
        Assert.Equal(["drain n1", "run n1", "drain n1", "reboot n1", "undrain n1"], day.Acts);
    }

    [Fact]
    public async Task The_loss_of_another_node_pauses_it_before_the_reboot_and_a_cancel_ends_it()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        day.FinishesCommands = false;
        await day.PostAsync("roll", new { command = "true", reboots = true });
        await day.UntilAsync("the command runs", () => Task.FromResult(day.Machines["n2"].IsRunningCommand));

        await day.SetAsync("n3", NodeState.Fenced);
        day.FinishesCommands = true;
        Assert.Equal("n3 is not online", (await day.UntilRollIsAsync("paused")).Reason);
        await day.PostAsync("roll/resume");
        await day.UntilAsync("it waits for n3", async () =>
            (await day.GetAsync<RollView>("roll")).Reason.Contains("n3 must return first", StringComparison.Ordinal));
        Reply cancel = await day.PostAsync("roll/cancel");

        Assert.Contains("quorate undrain n2", cancel.Reasons[0], StringComparison.Ordinal);
        Assert.Equal(["drain n2", "run n2"], day.Acts);
        Assert.Equal(HttpStatusCode.Conflict, (await day.PostAsync("roll/resume")).Status);
    }

    [Fact]
    public async Task A_service_that_has_returned_does_not_pause_the_turn_of_the_next_node()
    {
        await using PatchDay day = await PatchDay.StartAsync();

        await day.PostAsync("roll", new { command = "true", nodes = (string[])["n1", "n2"] });
        await day.UntilRollIsAsync("completed");

        Assert.Equal(["drain n1", "run n1", "undrain n1", "drain n2", "run n2", "undrain n2"], day.Acts);
        Assert.Equal("n1", (await day.Cluster.HistoryAsync("web")).Last(step => step.To == ServiceState.Started).Owner?.Value);
    }

    [Fact]
    public async Task A_service_that_the_command_breaks_keeps_its_last_working_node()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        day.Executor("n1").Answer = day.Executor("n3").Answer = FailStart;

        await day.PostAsync("roll", new { command = "true", nodes = (string[])["n1", "n3", "n2"] });
        Assert.Matches("^service:web cannot start on n1 after its turn.*does not want", (await day.UntilRollIsAsync("paused")).Reason);
        await day.PostAsync("roll/resume");

        Assert.Matches("n2 is the last", (await day.UntilRollIsAsync("paused")).Reason);
        Assert.DoesNotContain("drain n2", day.Acts);
    }

    [Fact]
    public async Task A_node_takes_back_a_service_that_starts_on_no_other()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        day.Executor("n2").Answer = day.Executor("n3").Answer = FailStart;

        await day.PostAsync("roll", new { command = "true", nodes = (string[])["n1"] });

        Assert.Matches("n1 was undrained", (await day.UntilRollIsAsync("paused")).Reason);
        await day.UntilAsync(
            "web is back", async () => await day.Cluster.GetAsync("web") is { State: ServiceState.Started, Owner.Value: "n1" });
        Assert.Equal(["drain n1", "undrain n1"], day.Acts);
    }

    [Fact]
    public async Task An_option_before_a_subcommand_is_an_error()
    {
        CommandEnd cancel = await CommandProcess.RunAsync(new Dictionary<string, string>(), ["roll", "--dry-run", "cancel"]);

        Assert.Equal((2, true), (cancel.Code, cancel.Error.Contains("--dry-run cannot precede", StringComparison.Ordinal)));
    }

    [Fact]
    [Trait("Level", "2")]
    public async Task A_restore_ends_it()
    {
        await using PatchDay day = await PatchDay.StartAsync(servers);
        await day.PostAsync("roll", new { reboots = true });

        await day.Cluster.ExecuteAsync(Machine.Service.Backups.DatabaseDump.EndWork);

        Assert.Equal("cancelled", (await day.GetAsync<RollView>("roll")).State);
        Assert.Equal(1, await day.Cluster.ScalarAsync<int>("SELECT COUNT(*) FROM quorate.outages WHERE kind = 'unknown'"));
    }

    [Fact]
    public async Task An_invalid_request_starts_nothing()
    {
        await using PatchDay day = await PatchDay.StartAsync();
        object[] bodies =
        [
            new { }, new { command = " " }, new { command = new string('x', 8001) }, new { reboots = true, timeLimitSeconds = 0 },
            new { reboots = true, nodes = (string[])["n9"] }, new { reboots = true, nodes = (string[])["n1", "n1"] },
            new { reboots = true, nodes = (string?[])[null] }, new { reboots = "yes" }, new { reboots = true, node = "n1" },
            new { reboots = true, dryRun = true },
        ];

        foreach (object body in bodies)
        {
            Assert.InRange((await day.PostAsync("roll", body)).Status, HttpStatusCode.BadRequest, HttpStatusCode.Conflict);
        }

        Assert.Equal("none", (await day.GetAsync<RollView>("roll")).State);
    }

    private static OperationEnded FailStart(OperateService order) =>
        order.Action == NodeAction.Start ? ExecutorDouble.Fail(order) : PatchDay.Pass(order);
}
