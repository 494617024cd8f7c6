using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;

namespace Quorate.Tests.Unit.Executor;

[Trait("Rule", "S9")]
public sealed class When_a_containers_stop_is_verified
{
    private const string Hangs = "docker does not respond";

    private static readonly KnownContainer Web = new("1", "web", "running", Restarts: false, IsVisible: false);

    [Theory]
    [InlineData("paused")]
    [InlineData("exited")]
    public void Its_processes_count_whatever_the_engine_says(string state) =>
        Assert.Equal(SystemState.Present, Seen(Web with { State = state }).Judge(_ => true, null).State);

    [Fact]
    public void One_that_the_engine_has_forgotten_is_still_found() =>
        Assert.Equal(SystemState.Present, Seen(Web).Observe([], _ => true).Judge(_ => true, null).State);

    [Fact]
    public void An_empty_cgroup_is_proof_without_the_engine() => Assert.Equal(SystemState.Absent, Seen(Web).Judge(_ => false, Hangs).State);

    [Fact]
    public void It_is_no_proof_if_the_engine_would_restart_the_container() =>
        Assert.Equal(SystemState.Unknown, Seen(Web with { Restarts = true }).Judge(_ => false, Hangs).State);

    [Fact]
    public void It_is_no_proof_if_the_guard_never_saw_the_containers_processes() =>
        Assert.Equal(SystemState.Present, ContainerRecord.Empty.Observe([Web], _ => false).Judge(_ => false, null).State);

    [Fact]
    public void An_interrupted_start_counts_until_its_container_is_removed()
    {
        ContainerRecord starting = ContainerRecord.Empty with { IsStarting = true };

        Assert.Equal(SystemState.Unknown, starting.Judge(_ => false, Hangs).State);
        Assert.Equal(SystemState.Present, starting.Observe([Web with { State = "created" }], _ => false).Judge(_ => false, null).State);
        Assert.Equal(SystemState.Absent, starting.Observe([], _ => false).Judge(_ => false, null).State);
    }

    private static ContainerRecord Seen(KnownContainer container) => ContainerRecord.Empty.Observe([container], _ => true);
}
