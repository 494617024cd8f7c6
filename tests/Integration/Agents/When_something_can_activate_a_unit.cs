using System.Net.Sockets;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

/// <summary>A real systemd. Source: docs/recovery.md.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_something_can_activate_a_unit : IAsyncLifetime, IAsyncDisposable
{
    private const string Daemon = "[Service]\nExecStart=/bin/sleep 600";

    private readonly ExecutingNode _node = new();
    private readonly UserSystemd _systemd;

    public When_something_can_activate_a_unit()
    {
        _systemd = new(_node);
        _systemd.Unit("mail.service", Daemon);
        _systemd.Unit("mail.socket", Listener("mail"));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    async Task IAsyncLifetime.DisposeAsync() => await DisposeAsync();

    public async ValueTask DisposeAsync()
    {
        await _systemd.DisposeAsync();
        await _node.DisposeAsync();
    }

    [SystemctlFact]
    public async Task A_connection_after_the_stop_starts_no_second_copy()
    {
        _systemd.Unit("mail.service", "Requires=mail.socket", "After=mail.socket", Daemon);
        StopScenario service = await PrepareAsync();
        await service.SucceedAsync(NodeAction.Start);

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Throws<SocketException>(Connect);
        Assert.Empty(_systemd.Active("mail*"));
    }

    [SystemctlFact]
    public async Task Every_stop_covers_the_activators_and_a_start_restores_the_triggers()
    {
        _systemd.Unit("mail.timer", "[Timer]", "OnActiveSec=1h");
        _systemd.Unit("mail.path", "[Path]", $"PathExists={_node.Root}/spool");
        _systemd.Unit("mail-proxy.socket", Listener("proxy"));
        _systemd.Unit("mail-proxy.service", "Requires=mail.service", Daemon);
        _systemd.Unit("mail.target", "Upholds=mail.service");
        _systemd.Unit("other.service", "Wants=mail.service", Daemon);
        StopScenario service = await PrepareAsync();
        _systemd.Run("start mail.socket mail.timer mail.path mail-proxy.socket");
        Assert.False((await service.RunAsync(NodeAction.Probe)).IsRunning);
        await service.SucceedAsync(NodeAction.Start);
        _systemd.Run("start mail.target other.service");

        await service.SucceedAsync(NodeAction.Stop);
        Assert.Equal("other.service", _systemd.Active("mail* other*"));

        await service.SucceedAsync(NodeAction.Start);
        Assert.Equal("mail-proxy.socket mail.path mail.service mail.socket mail.timer", _systemd.Active("mail*"));

        await _node.DissolveAsync();
        await service.LoseLeaseAsync();
        Assert.Empty(_systemd.Active("mail*"));
    }

    [SystemctlFact]
    public async Task The_stop_of_a_trigger_ends_the_services_that_it_has_started()
    {
        _systemd.Unit("mail.socket", Listener("mail"), "Accept=yes");
        _systemd.Unit("mail@.service", Daemon);
        _systemd.Unit("mail.path", "[Path]", $"PathExists={_node.Root}");
        StopScenario service = await PrepareAsync("<systemd name='a' unit='mail.socket'/><systemd name='b' unit='mail.path'/>");
        await service.SucceedAsync(NodeAction.Start);
        Connect();
        await _node.UntilAsync(() => _systemd.Active("mail*.service").Split(' ').Length == 2, "both services run");

        await service.SucceedAsync(NodeAction.Stop);

        Assert.Empty(_systemd.Active("mail*"));
    }

    [SystemctlFact]
    public async Task The_stop_is_not_verified_while_an_activator_remains()
    {
        _systemd.Unit("mail.socket", "RefuseManualStop=yes", Listener("mail"));
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'><action name='stop' timeout='1'/></systemd>");
        _systemd.Run("start mail.socket");
        await service.SucceedAsync(NodeAction.Start);

        OperationEnded stop = await service.RunAsync(NodeAction.Stop);

        Assert.Equal(OperationOutcome.Failed, stop.Outcome);
        Assert.Contains("mail.socket is active and can start mail again", stop.Detail, StringComparison.Ordinal);
    }

    [SystemctlFact]
    public async Task An_inspection_names_what_can_start_it_on_a_node_that_does_not_own_it()
    {
        _systemd.Unit("multi-user.target", "Wants=report.timer");
        _systemd.Unit("report.timer", "[Timer]", "OnActiveSec=1h");
        _systemd.Unit("report.service", "Wants=mail.service", Daemon);
        _systemd.Unit("quiet.service", Daemon);
        await PrepareAsync();
        _systemd.Run("start mail.socket multi-user.target");

        NodeInspection inspection = await StopScenario.Of(_node, """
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
        _systemd.Unit("mail.service", Daemon, "Restart=always", "RestartSec=1h");
        _systemd.Unit("late.service", Daemon, "Restart=always", "RestartSec=1h");
        StopScenario service = await PrepareAsync("""
            <systemd name='mail' unit='mail'><action name='status' depth='*' interval='1'/></systemd>
            <systemd name='late' unit='late'><action name='status' depth='*' interval='1'/><action name='start' timeout='5'/></systemd>
            """);
        await service.SucceedAsync(NodeAction.Start);
        await _node.UntilAsync(() => _node.Inventories.LastOrDefault()?.Services is [{ CheckResult: CheckResult.Passed }], "it works");

        _systemd.Run("kill mail late");
        await _node.UntilAsync(() => !_node.Failures.IsEmpty, "a unit fails");

        Assert.All(_node.Failures, failure => Assert.Matches("systemd:late .*ActiveState=activating", failure.Detail));
    }

    [SystemctlFact]
    [Trait("Run", "long")]
    public async Task A_restart_loop_between_the_checks_is_degraded_until_it_ends()
    {
        _systemd.Unit("mail.service", "StartLimitIntervalSec=0", "[Service]", "Restart=always", "RestartSec=0",
            $"ExecStart=/bin/sh -c 'test -e {_node.Root}/repaired && exec sleep 600; sleep 1.6; exit 1'");
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'><action name='status' depth='*' interval='1'/></systemd>");

        await service.SucceedAsync(NodeAction.Start);
        await _node.UntilAsync(
            () => _node.Inventories.LastOrDefault()?.Services is [{ Degradation: "systemd restarts systemd:mail repeatedly; see its journal" }],
            "it loops");

        Assert.DoesNotContain(_node.Inventories.SelectMany(inventory => inventory.Services), entry => entry.CheckResult == CheckResult.Passed);
        File.WriteAllText($"{_node.Root}/repaired", "");
        await _node.UntilAsync(
            () => _node.Inventories.LastOrDefault()?.Services is [{ CheckResult: CheckResult.Passed, Degradation: null }], "it works");
    }

    [SystemctlFact]
    [Trait("Run", "long")]
    public async Task A_unit_that_exits_after_its_start_fails_before_its_interval()
    {
        _systemd.Unit("mail.service", "[Service]", "ExecStart=/bin/sh -c 'sleep 1; exit 3'");
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'><action name='status' depth='*' interval='1h'/></systemd>");

        await service.SucceedAsync(NodeAction.Start);
        await _node.UntilAsync(() => !_node.Failures.IsEmpty, "the unit fails");

        Assert.Contains("reports Result=exit-code, ExecMainStatus=3, ActiveState=failed", _node.Failures.First().Detail, StringComparison.Ordinal);
    }

    [SystemctlFact]
    public async Task An_inspection_names_a_stopped_unit_that_cannot_be_ordered_for_shutdown()
    {
        _systemd.Unit("quorate-node.service", Daemon);
        _systemd.Unit("multi-user.target", "Wants=quorate-node.service", "After=quorate-node.service");
        _systemd.Unit("late.service", "After=multi-user.target", Daemon);
        StopScenario service = await PrepareAsync("<systemd name='mail' unit='mail'/><systemd name='late' unit='late'/>");
        _systemd.Run("start multi-user.target");

        NodeInspection inspection = await service.InspectAsync();

        Assert.Equal(["systemd:late"], inspection.ShutdownConflicts?.Select(conflict => conflict.Resource));
        Assert.Equal((null, 0), (inspection.StartersIncomplete, inspection.Starters?.Count));
    }

    private string Listener(string name) => $"[Socket]\nListenStream={_node.Root}/{name}.sock";

    private void Connect()
    {
        using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(new UnixDomainSocketEndPoint($"{_node.Root}/mail.sock"));
    }

    private async Task<StopScenario> PrepareAsync(string resources = "<systemd name='mail' unit='mail.service'/>")
    {
        await Task.WhenAll(_systemd.StartAsync(), _node.StartAsync());
        return StopScenario.Of(_node, resources);
    }
}
