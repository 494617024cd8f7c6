using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Service.Pair;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Drivers;

namespace Quorate.Tests.Unit.Quorum;

[Trait("Rule", "S6")]
public sealed class When_a_fenced_machine_may_be_suspended
{
    private static readonly FenceStep.Run Off = new(0, 0, FenceAction.Off, "");

    /// <summary>Each outcome is that of one round's <c>off</c>; null if its sender has died.</summary>
    [Theory]
    [InlineData("Hypervisor", FenceOutcome.Done, FenceOutcome.IsOff, true)]
    [InlineData("Hypervisor", FenceOutcome.IsOff, FenceOutcome.IsOff, false)]
    [InlineData("Hypervisor", FenceOutcome.Failed, FenceOutcome.IsOff, false)]
    [InlineData("Hypervisor", null, FenceOutcome.IsOff, false)]
    [InlineData("Hypervisor", FenceOutcome.Failed, FenceOutcome.Failed, false)]
    [InlineData("Board", FenceOutcome.IsOff, FenceOutcome.IsOff, false)]
    [InlineData("Board", FenceOutcome.TimedOut, FenceOutcome.IsOff, true)]
    [InlineData("Board", null, FenceOutcome.IsOff, true)]
    [InlineData("Plain", FenceOutcome.Failed, FenceOutcome.Failed, true)]
    public void It_is_switched_on_or_reported(string kind, FenceOutcome? first, FenceOutcome second, bool isSwitchedOn)
    {
        ImmutableArray<FenceMethod> methods = MethodsOf(Enum.Parse<PowerKind>(kind));
        ImmutableArray<FenceTarget> owed = OwedPower.After(OwedPower.After([], methods, Off, first), methods, Off, second);

        FenceStep step = FenceProcedure.Next(
            methods, [new(0, 0, FenceAction.Off, second, ""), new(0, 0, FenceAction.Status, FenceOutcome.IsOff, "")], owed, hasEnded: true);

        Assert.IsType(isSwitchedOn ? typeof(FenceStep.Run) : typeof(FenceStep.StaysOff), step);
    }

    [Fact]
    public void It_is_not_switched_on_for_another_round() => Assert.Empty(
        FenceProcedure.BeforeRetry(MethodsOf(PowerKind.Hypervisor), [new(0, 0, FenceAction.Status, FenceOutcome.Unconfirmed, "")]));

    [Theory]
    [InlineData(FenceOutcome.Done, false, true)]
    [InlineData(FenceOutcome.Done, true, true)]
    [InlineData(FenceOutcome.IsOff, false, false)]
    [InlineData(FenceOutcome.IsOff, true, false)]
    public async Task A_pair_starts_only_a_guest_that_it_has_stopped(FenceOutcome off, bool restarts, bool isSwitchedOn)
    {
        (Hypervisor host, Server machine) = (new(off), new());
        PeerFencer fencer = new(new("a", "b"), PairState.OfMember, machine, host, TimeProvider.System);

        Assert.Null(await fencer.SwitchOffAsync(() => true, CancellationToken.None));
        PairState stored = PairState.OfMember with { OwesPower = true, HasStoppedGuest = fencer.HasStoppedGuest };
        await (restarts ? new(new("a", "b"), stored, machine, host, TimeProvider.System) : fencer).SwitchOnAsync(CancellationToken.None);

        Assert.Equal(isSwitchedOn, host.Actions.Contains(FenceAction.On));
        Assert.Equal(!isSwitchedOn, machine.Lines[^1].Contains("may be suspended", StringComparison.Ordinal));
    }

    private static ImmutableArray<FenceMethod> MethodsOf(PowerKind kind) =>
        [new("1", [new("power", "fence_test", StaysOff: false, ImmutableSortedDictionary<string, string>.Empty) { PowerKind = kind }])];

    private sealed class Server : IFencingServer
    {
        public List<string> Lines { get; } = [];

        public PeerFencing Fencing { get; } = new(MethodsOf(PowerKind.Hypervisor), TimeSpan.Zero);

        public Incarnation? PeerIncarnation => new("b1");

        public void Record(CompletedFence fence) => Lines.Add(fence.Reason);

        public void Log(string text) => Lines.Add(text);
    }

    private sealed class Hypervisor(FenceOutcome off) : IFenceAgents
    {
        public List<FenceAction> Actions { get; } = [];

        public Task<ImmutableArray<FenceMethod>> MethodsOfAsync(ClusterNode node, CancellationToken cancellation) =>
            Task.FromResult(MethodsOf(PowerKind.Hypervisor));

        public TimeSpan LimitOf(FenceDevice device, FenceAction action) => TimeSpan.FromMinutes(1);

        public Task<(FenceOutcome Outcome, string Detail)> RunAsync(
            NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation)
        {
            Actions.Add(action);
            FenceOutcome outcome = action == FenceAction.Off ? off : action == FenceAction.On ? FenceOutcome.Done : FenceOutcome.IsOff;
            return Task.FromResult((outcome, ""));
        }
    }
}
