using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>What the executor reports, with a site's own heartbeat agents.</summary>
[Trait("Level", "2")]
public sealed class When_a_migration_fails
{
    [Theory]
    [InlineData("exit 1", 150, true)]
    [InlineData("rm $state; exit 1", 1, false)]
    [InlineData("kill -KILL $$", null, true)]
    public async Task A_failed_migration_keeps_the_guest_if_the_agent_exited_and_the_guest_runs(string migrate, int? result, bool isRunning)
    {
        await using ExecutingNode node = new() { MoreAgents = ["/usr/lib/ocf"] };
        ServiceName guest = new("vm:g");
        node.Agent(
            "VirtualDomain",
            $"""
            state={node.Root}/runs
            case $1 in start) touch $state ;; stop) rm -f $state ;; monitor) [ -e $state ] || exit 7 ;; migrate_to) {migrate} ;; esac
            """,
            provider: "heartbeat");
        await node.StartAsync();
        string digest = node.ConfigureServices("<vm name='g' hypervisor_uri='test:///default'/>");
        await node.OrderAsync(NodeAction.Start, 1, digest, service: guest);

        OperationEnded failed = await node.OrderAsync(NodeAction.Migrate, 2, digest, service: guest);

        Assert.Equal((OperationOutcome.Failed, result, isRunning), (failed.Outcome, failed.ExitCode, failed.IsRunning));
    }
}
