using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Agents;

[Trait("Level", "2")]
public sealed class When_an_operator_confirms_a_stop
{
    [Theory]
    [InlineData(true, OperationOutcome.Succeeded)]
    [InlineData(false, OperationOutcome.Failed)]
    public async Task The_wait_for_a_hook_ends_and_its_parent_is_still_verified(bool parentStops, OperationOutcome expected)
    {
        await using ExecutingNode node = new();
        node.Agent("Disk", parentStops ? "[ $1 != monitor ] || exit 7" : "[ $1 != stop ]");
        OperateService stop = await StartAsync(node, $"<ocf name='d' agent='test:Disk'><script name='h' file='{node.Root}/hook'/></ocf>");
        await node.SendOperationAsync(stop);
        await node.UntilAsync(
            () => node.Inventories.SelectMany(inventory => inventory.Services)
                .Any(entry => entry.StopWaitReason?.Contains("__trust_stop", StringComparison.Ordinal) == true),
            "the inventory names the option");

        await node.SendOperationAsync(stop with { TrustsScripts = true });
        await node.UntilAsync(() => node.Answers.Count == 2, "the stop ends");
        AgentFile.Write($"{node.Root}/hook", "#!/bin/sh\nexit 3\n");

        Assert.Equal((expected, parentStops ? null : "ocf:d"), (node.Answers.Last().Outcome, node.Answers.Last().Resource));
    }

    [Fact]
    public async Task The_guard_has_nothing_left_to_verify_on_lease_loss()
    {
        await using ExecutingNode node = new() { TtlMilliseconds = 4_000 };
        OperateService stop = await StartAsync(node, $"<script name='h' file='{node.Root}/hook'/>");

        await node.SendOperationAsync(stop with { IsConfirmedStopped = true });
        await node.UntilAsync(() => node.Answers.Count == 2, "the stop ends");

        await new StopScenario(node, "").LoseLeaseAsync();
    }

    /// <summary>Starts the service and returns its stop operation.</summary>
    private static async Task<OperateService> StartAsync(ExecutingNode node, string resources)
    {
        AgentFile.Write($"{node.Root}/hook", "#!/bin/sh\n");
        await node.StartAsync();
        string digest = node.Configure(resources);
        OperationEnded start = await node.OrderAsync(NodeAction.Start, 1, digest);
        Assert.Equal(OperationOutcome.Succeeded, start.Outcome);
        return new OperateService
        {
            Service = start.Service,
            Epoch = 2,
            Attempt = 1,
            Action = NodeAction.Stop,
            Node = start.Node,
            Incarnation = start.Incarnation,
            ConfigurationDigest = digest,
            ConfigurationVersion = 1,
        };
    }
}
