using Quorate.Cli.Timing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Model;

[Trait("Rule", "S6")]
public sealed class When_a_fence_device_is_classified
{
    private const string Unfence = """<unfence><device name="d" action="on"/></unfence>""";
    private const string Power = """
        <resource-agent>
          <parameters><parameter name="ipaddr"/><parameter name="power_timeout"><content default="20"/></parameter></parameters>
          <actions><action name="on"/><action name="off"/><action name="reboot"/><action name="status"/></actions>
        </resource-agent>
        """;

    [Theory]
    [InlineData("fence_x", "", "", Power, false)]
    [InlineData("fence_x", "action='reboot'", Unfence, Power, true)]
    [InlineData("fence_x", "action='disable'", "", Power, true)]
    [InlineData("fence_x", "network_fencing='1'", "", Power, true)]
    [InlineData("fence_x", "", "", null, true)]
    [InlineData("fence_x", "action='reboot'", "", null, false)]
    [InlineData("fence_brocade", "action='reboot'", "", null, true)]
    public void It_stays_off_unless_it_is_known_to_control_power(string agent, string options, string unfence, string? xml, bool staysOff)
    {
        FenceDevice device = FenceClassifier.Classify(Device(Read(agent, options, unfence)), FenceMetadata.From((xml, null)));

        Assert.Equal(staysOff, device.StaysOff);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_script_without_metadata_stays_off_and_that_is_reported(bool keepsServices)
    {
        FenceDevice configured = Device(Read("fence_x"));

        FenceDevice device = FenceClassifier.Classify(configured, FenceMetadata.From((null, "off)")), keepsServices);

        Assert.Contains("stays off", FenceCheck.AssumptionAbout(configured, device), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("action='off'", false)]
    public void A_script_that_refuses_to_switch_off_what_is_off_still_gets_a_second_try(string options, bool isSwitchedOn)
    {
        FenceDevice device = FenceClassifier.Classify(Device(Read("fence_x", options)), FenceMetadata.From((null, "off)")));

        IEnumerable<FenceStep> steps =
            FenceProcedure.BeforeRetry([new("1", [device])], [new(0, 0, FenceAction.Status, FenceOutcome.Unconfirmed, "")]);

        Assert.Equal(isSwitchedOn, steps.Any());
    }

    [Theory]
    [InlineData("fence_vmware_rest", "action='reboot'", "Hypervisor")]
    [InlineData("fence_ipmilan", "", "Board")]
    [InlineData("fence_ipmilan", "action='reboot'", "Plain")]
    [InlineData("fence_apc_snmp", "", "Plain")]
    public void Its_agent_tells_whether_off_can_mean_suspended(string agent, string options, string kind) =>
        Assert.Equal(kind, $"{FenceClassifier.Classify(Device(Read(agent, options)), FenceMetadata.From((Power, null))).PowerKind}");

    [Theory]
    [InlineData("  monitor) exit 0 ;;", true)]
    [InlineData("  status | 'monitor' | list) query ;;", true)]
    [InlineData("case $input in *action=monitor*) ;;", true)]
    [InlineData("  on) up ;; monitor|list) ;;", true)]
    [InlineData("  # monitor) is not implemented", false)]
    [InlineData("  off|*) cut_power; mail monitoring@example.org ;;", false)]
    [InlineData("ssh monitor@pdu", false)]
    public void A_script_without_metadata_is_sent_monitor_only_if_it_has_a_case_for_it(string line, bool isSent)
    {
        FenceDevice device = FenceClassifier.Classify(Device(Read("fence_x")), FenceMetadata.From((null, $"#!/bin/sh\n{line}\n")));

        Assert.Equal(isSent, FenceCheck.ActionsOf(device).Contains(FenceAction.Monitor));
    }

    [Theory]
    [InlineData("", "off", 80)]
    [InlineData("power-timeout='100' login_timeout='7s' disable_timeout='1'", "off", 167)]
    [InlineData("retry_on='2' power_wait='5' port='1,2'", "on", 150)]
    [InlineData("timeout='NaN' shell_timeout='-4'", "off", 80)]
    [InlineData("timeout='99999999999999999999'", "off", 86_460)]
    public void Its_own_timeouts_extend_the_limit(string options, string action, int seconds)
    {
        FenceDevice device = FenceClassifier.Classify(Device(Read("fence_x", options)), FenceMetadata.From((Power, null)));

        Assert.Equal(seconds, FenceTimeouts.Of(device, action, TimeSpan.FromSeconds(60)).TotalSeconds);
    }

    [Fact]
    public async Task The_timing_command_counts_delay_and_timeouts()
    {
        using StringWriter output = new();

        await FenceTimingTable.PrintAsync(
            Read("fence_x", "delay='60' power_timeout='30'").Configuration!, [], TimeSpan.FromSeconds(60), output, CancellationToken.None);

        Assert.Contains("150000 ms  n1, method 1, device d (delay 60 s)", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_agent_gets_current_option_names_and_no_delay()
    {
        FenceDevice device =
            FenceClassifier.Classify(Device(Read("fence_x", "hostname='ilo' delay='9'")), FenceMetadata.From((Power, null)));

        Assert.Equal(KeyValuePair.Create("ipaddr", "ilo"), Assert.Single(device.Options));
    }

    [Theory]
    [InlineData("1m", 60, false)]
    [InlineData("1m30s", 90, false)]
    [InlineData("0.5", 0.5, false)]
    [InlineData("0s", 0, false)]
    [InlineData("soon", 0, true)]
    public void A_delay_may_have_a_unit_and_never_fails_the_agent(string delay, double seconds, bool isReported)
    {
        ConfigurationResult result = Read("fence_x", $"delay='{delay}'");

        FenceDevice device = FenceClassifier.Classify(Device(result), FenceMetadata.From((Power, null)));

        Assert.Equal(TimeSpan.FromSeconds(seconds), device.Delay);
        Assert.Empty(device.Options);
        Assert.Equal(isReported, result.Problems.Any(problem => problem.Text.Contains("is not a time", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_times_of_the_standard_agents_reach_them_in_seconds()
    {
        ConfigurationResult result = Read("fence_x", "delay='1m' power_timeout='2m' power_wait='5s' timeout='30s'", Unfence);

        Assert.Equal(["60", "120", "5", "30s"], result.Configuration!.Nodes[0].UnfenceDevices[0].Options.Values);
    }

    [Fact]
    public void A_heuristic_alone_fences_nothing()
    {
        FenceDevice device = FenceClassifier.Classify(Device(Read("fence_heuristics_ping")), FenceMetadata.Unreadable);

        Assert.IsType<FenceStep.GiveUp>(FenceProcedure.Next([new FenceMethod("1", [device])], [], [], hasEnded: false));
    }

    [Fact]
    public void Fencing_and_unfencing_use_the_same_stable_scsi_key()
    {
        ConfigurationResult result = Read("fence_scsi", "devices='/dev/sdb'", Unfence);

        Assert.Equal("7d7c6b81750e840e", Device(result).Options["key"]);
        Assert.Equal(Device(result).Options, result.Configuration!.Nodes[0].UnfenceDevices[0].Options);
        Assert.DoesNotContain(result.Problems, problem => problem.Code is "Q1080" or "Q1081");
    }

    [Theory, Trait("Message", "1080"), Trait("Message", "1081")]
    [InlineData("fence_x", "<unfence><device name='typo'/></unfence>", "Q1080", "will take no services")]
    [InlineData("fence_x", "<unfence><device name='d' action='off'/></unfence>", "Q1080", "ignores the action")]
    [InlineData("fence_scsi", "", "Q1081", "never registered")]
    [InlineData("fence_scsi", Unfence, "Q1081", "lists no disks")]
    [InlineData("fence_scsi", "<unfence><device name='d' key='1' action='on'/></unfence>", "Q1081", "another port or key")]
    [InlineData("fence_brocade", "", "Q1081", "stays off")]
    [InlineData("fence_brocade", "<unfence><device name='d' port='2' action='on'/></unfence>", "Q1081", "another port or key")]
    [InlineData("fence_heuristics_ping", "", "Q1081", "only heuristics")]
    public void Settings_that_cannot_work_are_warnings(string agent, string unfence, string code, string text)
    {
        ConfigProblem problem = Assert.Single(Read(agent, "", unfence).Problems, one => one.Text.Contains(text, StringComparison.Ordinal));

        Assert.Equal((code, ConfigSeverity.Warning), (problem.Code, problem.Severity));
    }

    private static FenceDevice Device(ConfigurationResult result) => result.Configuration!.Nodes[0].FenceMethods[0].Devices[0];

    private static ConfigurationResult Read(string agent, string options = "", string unfence = "") => ClusterConfigurationReader.Read(
        $"""
        <cluster name="c" config_version="1">
          <clusternodes>
            <clusternode name="n1" nodeid="1"><fence><method><device name="d"/></method></fence>{unfence}</clusternode>
          </clusternodes>
          <fencedevices><fencedevice name="d" agent="{agent}" {options}/></fencedevices>
        </cluster>
        """,
        ResourceTypeCatalog.BuiltIn);
}
