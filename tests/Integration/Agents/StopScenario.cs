using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Runs the operations of one service on a node, in order.</summary>
internal sealed class StopScenario(ExecutingNode node, string services)
{
    private readonly string _digest = node.ConfigureServices(services);
    private long _epoch;

    public string Service { get; init; } = "service:web";

    public static StopScenario Of(ExecutingNode node, string resources) => new(node, $"<service name='web'>{resources}</service>");

    public Task<OperationEnded> RunAsync(NodeAction action) => node.OrderAsync(action, ++_epoch, _digest, service: new(Service));

    public async Task SucceedAsync(NodeAction action)
    {
        OperationEnded result = await RunAsync(action);
        IEnumerable<string> log = node.Raised.SelectMany(message => message.Run?.Stderr ?? []).Concat(node.Log);
        Assert.True(result.Outcome == OperationOutcome.Succeeded, $"{action}: {result.Detail}\n{string.Join('\n', log)}");
    }

    /// <summary>Lets the lease expire, and asserts that the guard verifies the stop before its deadline.</summary>
    public async Task LoseLeaseAsync()
    {
        node.AnswersHeartbeats = false;
        await node.UntilAsync(
            () => node.Log.Any(line => line.Contains("ended, all services verified", StringComparison.Ordinal)), "the end");
        Assert.DoesNotContain(node.Log, line => line.Contains("[1411]", StringComparison.Ordinal));
    }

    /// <summary>Asks the node what <c>quorate doctor</c> asks.</summary>
    public async Task<NodeInspection> InspectAsync()
    {
        string id = Guid.NewGuid().ToString("N");
        await node.SendAsync(new InspectNode { Id = id, ConfigurationDigest = _digest });
        await node.UntilAsync(() => node.Inventories.Any(inventory => inventory.Inspection?.Id == id), "the node responds");
        return node.Inventories.Select(inventory => inventory.Inspection).OfType<NodeInspection>().First(response => response.Id == id);
    }
}
