using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Guard.Units;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Guard;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Source: docs/daemons.md.</summary>
[Trait("Level", "2")]
public sealed class When_a_unit_runs : UnitTest
{
    private const string Umbrella = "[Service]\nType=oneshot\nExecStart=/bin/true\nRemainAfterExit=yes";

    [SystemctlFact]
    public async Task Its_crash_is_reported_with_its_result_even_after_systemd_has_executed_itself_again()
    {
        Systemd.Unit("app.service", Daemon);
        await StartAsync("app");
        Systemd.Run("restart app");
        Systemd.Run("daemon-reexec");
        Systemd.Run("restart app");
        Assert.Empty(Node.Failures);

        Systemd.Run("kill --signal=KILL app");

        ServiceStatusFailed failure = await FailureAsync();
        Assert.Contains("app.service has failed (signal, killed by signal 9)", failure.Detail, StringComparison.Ordinal);
        Assert.False(failure.NeedsAnotherNode);
    }

    [SystemctlFact]
    public async Task The_crash_of_an_instance_fails_the_unit_that_only_starts_it()
    {
        Systemd.Unit("db.service", "Wants=db@main.service", Umbrella);
        Systemd.Unit("db@.service", "PartOf=db.service", "Before=db.service", Daemon);
        await StartAsync("db");

        Systemd.Run("kill --signal=KILL db@main");

        Assert.Contains("db@main.service has failed", (await FailureAsync()).Detail, StringComparison.Ordinal);
    }

    [SystemctlFact]
    public async Task The_unit_of_an_init_script_fails_when_its_daemon_is_gone()
    {
        Systemd.Unit(
            "old.service", "[Service]", "Type=forking", "RemainAfterExit=yes", "GuessMainPID=no", "ExecStart=/bin/sh -c 'sleep 600 &'");
        await StartAsync("old");

        Systemd.Run("kill --signal=KILL old");

        Assert.Contains("old.service is active, but has no process left", (await FailureAsync()).Detail, StringComparison.Ordinal);
    }

    [SystemctlFact]
    public async Task One_that_keeps_failing_under_its_own_restarts_needs_another_node()
    {
        Systemd.Unit("app.service", "StartLimitIntervalSec=0", "[Service]", "Restart=always", "RestartSec=0",
            $"ExecStart=/bin/sh -c 'test -e {Node.Root}/broken && exit 3; exec sleep 600'");
        await StartAsync("app");
        File.WriteAllText($"{Node.Root}/broken", "");

        Systemd.Run("kill --signal=KILL app");

        ServiceStatusFailed failure = await FailureAsync();
        Assert.Contains("app.service keeps failing (exit-code, status 3)", failure.Detail, StringComparison.Ordinal);
        Assert.True(failure.NeedsAnotherNode);
    }

    [SystemctlFact]
    public async Task A_check_that_a_stop_interrupts_reports_no_failure_without_its_cause()
    {
        Systemd.Unit("app.service", Daemon);
        AgentFile.Write($"{Node.Root}/journalctl", $"#!/bin/sh\ntouch {Node.Root}/reading\nexec sleep 600");
        AgentFile.Write($"{Node.Root}/slow-guard", $"""
            #!/bin/sh
            exec unshare --mount sh -c 'mount --bind {Node.Root}/journalctl /usr/bin/journalctl && exec "$@"' sh {Node.GuardFile} "$@"
            """);
        Node.GuardFile = $"{Node.Root}/slow-guard";
        StopScenario service = await StartAsync("app");
        Systemd.Run("kill --signal=KILL app");
        await Node.UntilAsync(() => File.Exists($"{Node.Root}/reading"), "the check reads the journal");

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Empty(Node.Logs.Logged((int)CatalogueMessage.ResourceActionFailed));
        Assert.Empty(Node.Failures);
    }

    [SystemctlFact]
    public async Task A_start_that_cannot_work_fails_with_its_cause_and_runs_no_job()
    {
        Systemd.Unit("dns.service", $"ConditionFileNotEmpty={Node.Root}/dns.conf", Daemon);
        Systemd.Unit("invoice.service", "[Service]", "Type=oneshot", $"ExecStart=/bin/touch {Node.Root}/sent");
        Systemd.Unit("db.service", "Wants=db@main.service", Umbrella);
        Systemd.Unit("db@.service", "PartOf=db.service", "[Service]", "Type=forking", "ExecStart=/bin/false");
        await PrepareAsync("");
        (string Unit, string Cause)[] cases =
        [
            ("dns", $"ConditionFileNotEmpty={Node.Root}/dns.conf does not hold"), ("invoice", "RemainAfterExit=yes"),
            ("db", "db@main.service has failed (exit-code)"), ("absent", "absent.service is not installed"), ("db@", "needs an instance"),
        ];

        foreach ((string unit, string cause) in cases)
        {
            StopScenario service =
                new(Node, $"<service name='{unit}'><systemd name='u' unit='{unit}'/></service>") { Service = $"service:{unit}" };
            NodeInspection inspection = await service.InspectAsync();
            OperationEnded start = await service.RunAsync(NodeAction.Start);
            await service.SucceedAsync(NodeAction.Stop);

            Assert.Equal(OperationOutcome.Failed, start.Outcome);
            Assert.Contains(cause, start.Detail, StringComparison.Ordinal);
            Assert.Equal(unit != "db", inspection.Problems?.Any(problem => problem.Reason.Contains(cause, StringComparison.Ordinal)));
        }

        Assert.False(File.Exists($"{Node.Root}/sent"));
    }

    [SystemctlFact]
    [Trait("Rule", "S9")]
    public async Task Its_stop_ends_the_jobs_that_systemd_leaves_running()
    {
        Systemd.Unit("cron.service", "[Service]", "KillMode=process", "TimeoutStopSec=200ms",
            $"WorkingDirectory={Node.Root}",
            "ExecStart=/bin/sh -c '(trap \"\" TERM; exec sleep 600) & echo $! >new; mv new job; exec sleep 600'");
        StopScenario service = await StartAsync("cron");
        await Node.UntilAsync(() => File.Exists($"{Node.Root}/job"), "the job runs");
        Systemd.Run("stop cron");
        Assert.NotEqual(false, (await service.RunAsync(NodeAction.Probe)).IsRunning);

        await service.SucceedAsync(NodeAction.Stop);

        Assert.False(GuardedNode.IsAlive(int.Parse(File.ReadAllText($"{Node.Root}/job"), null)));
    }

    [SystemctlFact]
    [Trait("Rule", "S9")]
    public async Task A_configured_timeout_ends_the_wait_for_its_stop_and_proves_nothing()
    {
        Systemd.Unit("app.service", Daemon, $"ExecStop=/bin/sh -c 'until test -e {Node.Root}/flushed; do sleep 0.05; done'");
        StopScenario service = await PrepareAsync("<systemd name='u' unit='app'><action name='stop' timeout='1'/></systemd>");
        await service.SucceedAsync(NodeAction.Start);

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);
        File.WriteAllText($"{Node.Root}/flushed", "");

        Assert.Equal((OperationOutcome.Failed, null), (stop.Outcome, stop.IsRunning));
        Assert.Contains("app.service is deactivating", stop.Detail, StringComparison.Ordinal);
        await service.SucceedAsync(NodeAction.Stop);
    }

    [SystemctlFact]
    public async Task Every_new_connection_gets_a_reply_however_fast_it_asks()
    {
        await Systemd.StartAsync();
        using CancellationTokenSource limit = new(ExecutingNode.Patience);
        SystemdConnection.MethodCall call = new(SystemdConnection.ManagerPath, SystemdConnection.Manager, "ListJobs");

        string?[] replies = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ =>
            new SystemdConnection($"{Node.Root}/run/systemd/private").CallAsync(call, (reply, _) => reply.SignatureAsString, limit.Token)));

        Assert.All(replies, signature => Assert.Equal("a(usssoo)", signature));
    }

    [SystemctlFact]
    [Trait("Rule", "S9")]
    public async Task Without_systemd_nothing_is_known()
    {
        Directory.Delete($"{Node.Root}/run/systemd/system");
        await Node.StartAsync();

        OperationEnded probe = await StopScenario.Of(Node, "<systemd name='u' unit='app'/>").RunAsync(NodeAction.Probe);

        Assert.Null(probe.IsRunning);
        Assert.Contains("cannot reach systemd", probe.Detail, StringComparison.Ordinal);
    }
}
