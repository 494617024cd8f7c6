using Quorate.Contracts;
using Quorate.Tests.EndToEnd.Labs;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Outages;

/// <summary>Each machine has a node, a quorum replica, a scheduler, a broker, etcd and PostgreSQL. The lease is the default.</summary>
[Collection(OutageCollection.Name)]
[Trait("Level", "2")]
public sealed class When_a_machine_of_the_replicated_layout_dies(ITestOutputHelper output)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);

    [LongFact]
    public async Task Its_services_move_and_no_other_service_stops()
    {
        await using Lab lab = await Lab.UpAsync(ttlMilliseconds: 10_000, options: "--ha");
        List<char> machines = ['1', '2', '3'];
        while (machines.Count > 0)
        {
            char primary = (await lab.TryAsync("primary")).MustSucceed().Output.Trim()[^1];
            char machine = machines.Contains(primary) ? primary : machines[0];
            machines.Remove(machine);
            string node = $"n{machine}";
            await lab.QuorateAsync("relocate", "batch", "--node", node);
            await lab.WaitForServiceAsync("batch", node, StepTimeout);

            long killed = Lab.Now();
            await lab.RunAsync("kill", $"machine{machine}");
            TimeSpan? takeover = null;
            await lab.WaitAsync(
                $"the services of {node} run again",
                () => Task.FromResult((takeover = ServiceRuns.Takeover(lab.Witnessed(), node, killed)) is not null), StepTimeout);
            output.WriteLine($"machine{machine} (primary on machine{primary}): takeover after {takeover?.TotalSeconds:F1} s");
            await lab.RunAsync("start", $"machine{machine}");
            await lab.WaitForNodeAsync(node, NodeState.Online, StepTimeout);
            await lab.WaitForServiceAsync("web", "n1", StepTimeout);

            Assert.Empty(ServiceRuns.Interrupted(lab.Witnessed(), killed, Lab.Now(), node));
        }

        await lab.AssertNeverTwoOwnersAsync();
    }
}
