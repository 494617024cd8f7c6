using System.Collections.Immutable;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S6")]
public sealed class When_a_device_says_that_a_machine_is_off
{
    private static readonly OffReport Report = new(OffOccasion.Fence, new("old"), "first", DateTimeOffset.UnixEpoch, Era: 1, Sequence: 10);
    private static readonly ClusterNode Node = NodeWith(Device("bmc", "1"), Device("pdu", "2"));

    [Theory]
    [InlineData(0, "", "", true)]
    [InlineData(1, "Status: OFF\n", "WARNING: Parse error: Ignoring unknown option", true)]
    [InlineData(1, "Chassis Power is off\n", "", true)]
    [InlineData(1, "", "", false)]
    [InlineData(2, "", "", false)]
    [InlineData(2, "usage: fence_x on|off\n", "usage: fence_x on|off", false)]
    [InlineData(1, "cannot tell whether the power is off\n", "", false)]
    [InlineData(0, "", "fence_x: 9: Syntax error: end of file unexpected", false)]
    [InlineData(0, "", "fence_x: 9: ipmitool: not found", false)]
    public void Exit_status_2_needs_a_successful_off_or_a_statement(int offCode, string output, string error, bool isProof)
    {
        FenceResult off = new(0, 0, FenceAction.Off, FenceReply.OutcomeOf(FenceAction.Off, offCode, "", ""), "");
        FenceResult status = new(0, 0, FenceAction.Status, FenceReply.OutcomeOf(FenceAction.Status, 2, output, error), error);

        FenceStep step = FenceProcedure.Next(Node.FenceMethods, [off, FenceReply.After([off], status)], [], hasEnded: false);

        Assert.Equal(isProof, step is FenceStep.Conclude);
    }

    [Theory]
    [InlineData("old", "first", 10, null)]
    [InlineData("next", "first", 9, null)]
    [InlineData("old", "first", 11, "SameBoot")]
    [InlineData("next", "first", 11, "SameBoot")]
    [InlineData("next", "second", 11, "NewBoot")]
    [InlineData("old", null, 11, "SameBoot")]
    [InlineData("next", null, 11, "Unknown")]
    public void Only_a_heartbeat_that_was_sent_afterwards_counts(string incarnation, string? boot, long position, string? verdict) =>
        Assert.Equal(verdict, Report.Judge(Heartbeat(incarnation, boot, position), TimeSpan.Zero)?.ToString());

    [Theory]
    [InlineData(600, true)]
    [InlineData(1, false)]
    public void A_node_that_receives_nothing_is_told_apart_from_a_backlog(int arrivalMilliseconds, bool isAlive)
    {
        NodeHeartbeat deaf = Heartbeat("old", "first", 5);

        HeartbeatRun? run = Enumerable.Range(1, 100).Aggregate((HeartbeatRun?)null, (before, beat) =>
            HeartbeatRun.Next(before, deaf with { Sequence = beat * 600 }, TimeSpan.FromMilliseconds(beat * arrivalMilliseconds)));

        Assert.Equal(isAlive, Report.Judge(deaf, run?.Length ?? default) == BootVerdict.SameBoot);
    }

    [Theory]
    [InlineData("pdu", "2", false, "bmc")]
    [InlineData("pdu", "3", false, "bmc")]
    [InlineData("renamed", "2", false, "bmc")]
    [InlineData("other", "3", false, "bmc other")]
    [InlineData("pdu", "3", true, "pdu")]
    public void A_refuted_device_is_used_only_by_a_drill(string name, string plug, bool isDrill, string usable)
    {
        ClusterNode edited = NodeWith(Device("bmc", "1"), Device(name, plug));

        ImmutableArray<FenceMethod> methods = After(BootVerdict.SameBoot).Restrict(edited, edited.FenceMethods, isDrill);

        Assert.Equal(usable, string.Join(' ', methods.Where(method => method.Devices[0].Conflict is null).Select(method => method.Name)));
    }

    [Fact]
    public void A_confirmation_holds_only_for_the_same_outlet()
    {
        FenceEvidence evidence = After(BootVerdict.NewBoot);

        Assert.Equal(Report.At, Assert.Single(evidence.HistoryOf(Node)).SwitchedAt);
        Assert.Empty(evidence.HistoryOf(NodeWith(Device("pdu", "3"))));
    }

    [Fact]
    public void A_drill_counts_for_the_incarnation_that_survived_a_fence_in_a_pair()
    {
        OffReport discarded = Report with { Occasion = OffOccasion.DiscardedFence };
        DeviceEvidence refuted = new DeviceEvidence("pdu", "").With(discarded).With(BootVerdict.SameBoot);

        DeviceEvidence drilled = refuted.With(Report with { Occasion = OffOccasion.Drill }).With(discarded).With(BootVerdict.NewBoot);

        Assert.NotNull(refuted.With(Report).With(BootVerdict.NewBoot).RefutedAt);
        Assert.Null(drilled.RefutedAt);
    }

    [Fact]
    public void A_refutation_follows_the_outlet_back_to_an_earlier_name()
    {
        FenceDevice rack = Device("rack", "2");
        ClusterNode renamed = NodeWith(rack with { Options = rack.Options.Add("login_timeout", "9") });
        OffReport later = Report with { Incarnation = new("later") };

        FenceEvidence evidence = After(BootVerdict.NewBoot).Change(renamed, ["rack"], each => each.With(later).With(BootVerdict.SameBoot));

        Assert.NotNull(Assert.Single(evidence.HistoryOf(Node)).RefutedAt);
    }

    [Fact]
    public void One_of_two_power_supplies_may_be_off()
    {
        FenceMethod[] methods = [new("both", [Device("left", "1"), Device("right", "2")])];

        Assert.Empty(FenceCheck.FindPowerless(methods, name => name == "left"));
        Assert.Equal(["left", "right"], FenceCheck.FindPowerless(methods, _ => true));
    }

    private static FenceEvidence After(BootVerdict verdict) =>
        FenceEvidence.Parse(FenceEvidence.None.Change(Node, ["pdu"], device => device.With(Report)).ToJson()).Settle(Report, verdict);

    private static FenceDevice Device(string name, string plug) =>
        new(name, "fence_x", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty.Add("plug", plug)) { CutsPower = true };

    private static ClusterNode NodeWith(params FenceDevice[] devices) =>
        new(new("n1"), 1, 1) { FenceMethods = [.. devices.Select(device => new FenceMethod(device.Name, [device]))] };

    private static NodeHeartbeat Heartbeat(string incarnation, string? boot, long position) => new()
    {
        Node = Node.Name, Incarnation = new(incarnation), Boot = boot, Sequence = 1, NewestAnswer = 0, NewestBusAnswer = 0,
        Promise = new() { StopDeadlineMilliseconds = 500, WatchdogMilliseconds = 0, IsSelfFencing = false },
        HighestArbiter = new() { Era = 1, Sequence = position, Generation = 1 },
    };
}
