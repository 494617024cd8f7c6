using System.Collections.Immutable;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Tests.Unit.Quorum;

/// <summary>Source: fence_action of fencing.py, which fails if get_power_status returns neither "on" nor "off".</summary>
[Trait("Rule", "S6")]
public sealed class When_an_instance_of_a_cloud_is_stopping
{
    private const string NoStatus = "exit status 1: ERROR: Failed: Unable to obtain correct plug status or plug is not available";

    [Theory]
    [InlineData("fence_aws", NoStatus, 60)]
    [InlineData("fence_gce", "exit status 1: Unable to obtain correct plug status", 60)]
    [InlineData("fence_aws", "exit status 1: Failed: Incorrect Access Key or Secret Key.", 3)]
    [InlineData("fence_apc", NoStatus, 3)]
    public void The_rounds_outlast_the_stop_but_prove_nothing(string agent, string detail, int rounds)
    {
        ImmutableArray<FenceResult> results = [Failure(FenceAction.Off, detail), Failure(FenceAction.Status, detail)];

        Assert.IsType<FenceStep.GiveUp>(FenceProcedure.Next(MethodsOf(agent), results, [], hasEnded: false));
        Assert.Equal(rounds, FenceProcedure.RoundsMaxAfter(MethodsOf(agent), results));
    }

    [Theory]
    [InlineData("fence_aws", 59, true)]
    [InlineData("fence_aws", 60, false)]
    [InlineData("fence_apc", 3, false)]
    public void It_is_switched_on_once_it_has_stopped(string agent, int failures, bool triesAgain)
    {
        ImmutableArray<FenceResult> results = [.. Enumerable.Repeat(Failure(FenceAction.On, NoStatus), failures)];

        FenceStep step = FenceProcedure.Next(MethodsOf(agent), results, [new(0, 0, "power")], hasEnded: true);

        Assert.Equal(triesAgain, step is FenceStep.Run { Action: FenceAction.On });
    }

    private static FenceResult Failure(FenceAction action, string detail) => new(0, 0, action, FenceOutcome.Failed, detail);

    private static ImmutableArray<FenceMethod> MethodsOf(string agent) =>
        [new("1", [new FenceDevice("power", agent, StaysOff: false, ImmutableSortedDictionary<string, string>.Empty)])];
}
