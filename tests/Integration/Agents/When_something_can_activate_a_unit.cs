using System.Net.Sockets;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

/// <summary>A real systemd. Source: docs/recovery.md.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_something_can_activate_a_unit : UnitTest
{
    private const string Mail = "<systemd name='mail' unit='mail.service'/>";

    public When_something_can_activate_a_unit()
    {
        Systemd.Unit("mail.service", Daemon);
        Systemd.Unit("mail.socket", Listener("mail"));
    }

    [SystemctlFact]
    public async Task A_connection_after_the_stop_starts_no_second_copy()
    {
        Systemd.Unit("mail.service", "Requires=mail.socket", "After=mail.socket", Daemon);
        StopScenario service = await PrepareAsync(Mail);
        await service.SucceedAsync(NodeAction.Start);

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Throws<SocketException>(Connect);
        Assert.Empty(Systemd.Active("mail*"));
    }

    [SystemctlFact]
    public async Task Every_stop_covers_the_activators_and_a_start_restores_the_triggers()
    {
        Systemd.Unit("mail.timer", "[Timer]", "OnActiveSec=1h");
        Systemd.Unit("mail.path", "[Path]", $"PathExists={Node.Root}/spool");
        Systemd.Unit("mail-proxy.socket", Listener("proxy"));
        Systemd.Unit("mail-proxy.service", "Requires=mail.service", Daemon);
        Systemd.Unit("mail.target", "Upholds=mail.service");
        Systemd.Unit("other.service", "Wants=mail.service", Daemon);
        StopScenario service = await PrepareAsync(Mail);
        Systemd.Run("start mail.socket mail.timer mail.path mail-proxy.socket");
        Assert.False((await service.RunAsync(NodeAction.Probe)).IsRunning);
        await service.SucceedAsync(NodeAction.Start);
        Systemd.Run("start mail.target other.service");

        await service.SucceedAsync(NodeAction.Stop);
        Assert.Equal("other.service", Systemd.Active("mail* other*"));

        await service.SucceedAsync(NodeAction.Start);
        Assert.Equal("mail-proxy.socket mail.path mail.service mail.socket mail.timer", Systemd.Active("mail*"));

        await Node.DissolveAsync();
        await service.LoseLeaseAsync();
        Assert.Empty(Systemd.Active("mail*"));
    }

    [SystemctlFact]
    public async Task The_stop_of_a_trigger_ends_the_services_that_it_has_started()
    {
        Systemd.Unit("mail.socket", Listener("mail"), "Accept=yes");
        Systemd.Unit("mail@.service", Daemon);
        Systemd.Unit("mail.path", "[Path]", $"PathExists={Node.Root}");
        StopScenario service = await PrepareAsync("<systemd name='a' unit='mail.socket'/><systemd name='b' unit='mail.path'/>");
        await service.SucceedAsync(NodeAction.Start);
        Connect();
        await Node.UntilAsync(() => Systemd.Active("mail*.service").Split(' ').Length == 2, "both services run");

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Empty(Systemd.Active("mail*"));
    }

    [SystemctlFact]
    public async Task The_stop_is_not_verified_while_an_activator_remains()
    {
        Systemd.Unit("mail.socket", "RefuseManualStop=yes", Listener("mail"));
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'><action name='stop' timeout='1'/></systemd>");
        Systemd.Run("start mail.socket");
        await service.SucceedAsync(NodeAction.Start);

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, stop.Outcome);
        Assert.Contains("mail.socket is active and can start mail again", stop.Detail, StringComparison.Ordinal);
        Systemd.Unit("mail.socket", Listener("mail"));
        Systemd.Run("daemon-reload");
    }

    [SystemctlFact]
    public async Task An_inspection_names_what_can_start_it_on_a_node_that_does_not_own_it()
    {
        Systemd.Unit("multi-user.target", "Wants=report.timer");
        Systemd.Unit("report.timer", "[Timer]", "OnActiveSec=1h");
        Systemd.Unit("report.service", "Wants=mail.service", Daemon);
        Systemd.Unit("quiet.service", Daemon);
        await PrepareAsync(Mail);
        Systemd.Run("start mail.socket multi-user.target");

        NodeInspection inspection = await StopScenario.Of(Node, """
            <systemd name='mail' unit='mail.service'/><systemd name='quiet' unit='quiet'/><systemd name='absent' unit='absent'/>
            """).InspectAsync();

        Assert.Equal(
            ["mail.socket is active and can start mail.service", "report.timer starts at boot and can start mail.service"],
            inspection.Starters?.Select(starter => starter.Reason));
        Assert.Equal((null, 0), (inspection.StartersIncomplete, inspection.Strays?.Count));
    }

    [SystemctlFact]
    public async Task A_restart_by_systemd_fails_the_service_only_after_the_start_timeout()
    {
        Systemd.Unit("mail.service", Daemon, "Restart=always", "RestartSec=1h");
        Systemd.Unit("late.service", Daemon, "Restart=always", "RestartSec=1h");
        StopScenario service = await PrepareAsync("""
            <systemd name='mail' unit='mail'><action name='status' depth='*' interval='1'/></systemd>
            <systemd name='late' unit='late'><action name='status' depth='*' interval='1'/><action name='start' timeout='1'/></systemd>
            """);
        await service.SucceedAsync(NodeAction.Start);

        Systemd.Run("kill mail late");
        await Node.UntilAsync(() => !Node.Failures.IsEmpty, "a unit fails");

        Assert.All(Node.Failures, failure => Assert.Matches("systemd:late: .*within 1 s", failure.Detail));
    }

    [SystemctlFact]
    [Trait("Run", "long")]
    public async Task A_restart_loop_without_failures_is_degraded_until_it_ends()
    {
        Systemd.Unit("mail.service", "StartLimitIntervalSec=0", "[Service]", "Restart=always", "RestartSec=0",
            $"ExecStart=/bin/sh -c 'test -e {Node.Root}/repaired && exec sleep 600; sleep 1.6'");
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'><action name='status' depth='*' interval='1'/></systemd>");

        await service.SucceedAsync(NodeAction.Start);
        await Node.UntilAsync(
            () => Reported?.Degradation is not null,
            "it loops");

        Assert.DoesNotContain(Node.Inventories.SelectMany(inventory => inventory.Services), entry =>
            entry.CheckResult == CheckResult.Passed);
        File.WriteAllText($"{Node.Root}/repaired", "");
        await Node.UntilAsync(
            () => Reported is { CheckResult: CheckResult.Passed, Degradation: null }, "it works");
    }

    [SystemctlFact]
    public async Task An_inspection_names_a_stopped_unit_that_cannot_be_ordered_for_shutdown()
    {
        Systemd.Unit("quorate-node.service", Daemon);
        Systemd.Unit("multi-user.target", "Wants=quorate-node.service", "After=quorate-node.service");
        Systemd.Unit("late.service", "After=multi-user.target", Daemon);
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'/><systemd name='late' unit='late'/>");
        Systemd.Run("start multi-user.target");

        NodeInspection inspection = await service.InspectAsync();

        Assert.Equal(["systemd:late"], inspection.ShutdownConflicts?.Select(conflict => conflict.Resource));
        Assert.Equal((null, 0), (inspection.StartersIncomplete, inspection.Starters?.Count));
    }

    private string Listener(string name) => $"[Socket]\nListenStream={Node.Root}/{name}.sock";

    private void Connect()
    {
        using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(new UnixDomainSocketEndPoint($"{Node.Root}/mail.sock"));
    }
}
