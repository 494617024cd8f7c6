using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Executor;

/// <summary>
/// The broker is there and heartbeats are answered over HTTP, and yet nothing comes out of the incarnation's queue. The arbiter would give up such a
/// node after a while, and with it all that runs there. The test plays the arbiter. Source: rule S3.
/// </summary>
[Trait("Level", "2")]
public sealed class When_a_queue_brings_nothing
{
    /// <summary>Of the log: it takes orders from the queue that it has just connected.</summary>
    private const int TakesOrders = 1321;

    [Fact, Trait("Rule", "S3")]
    public async Task It_is_connected_anew_and_the_node_keeps_its_life_and_its_services()
    {
        await using ExecutingNode node = new();
        await using WebApplication arbiter = await StartArbiterAsync(node.AnswerTo);
        node.QuorumUrls = arbiter.Urls.First();
        await node.StartAsync();
        string digest = node.Configure($"<ocf agent='quorate:Witness' name='w' directory='{node.Root}'/>");
        await node.OrderAsync(NodeAction.Start, 1, digest);
        Incarnation? before = node.View.Incarnation;

        node.AnswersHeartbeats = false;
        await node.UntilAsync(() => node.Logs.Logged(TakesOrders).Count == 2, "the queue was connected anew");
        OperationEnded stopped = await node.OrderAsync(NodeAction.Stop, 2, digest);

        Assert.Equal((before, OperationOutcome.Succeeded), (node.View.Incarnation, stopped.Outcome));
        Assert.Equal(["n1 start w", "n1 stop w"], node.Witnessed.Select(line => line[(line.IndexOf(' ', StringComparison.Ordinal) + 1)..]));
    }

    private static async Task<WebApplication> StartArbiterAsync(Func<NodeHeartbeat, HeartbeatAnswer> answer)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        WebApplication arbiter = builder.Build();
        arbiter.MapPost("/heartbeats", (NodeHeartbeat heartbeat) => answer(heartbeat));
        await arbiter.StartAsync();
        return arbiter;
    }
}
