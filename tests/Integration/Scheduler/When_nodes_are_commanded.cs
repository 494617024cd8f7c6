using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Orders about nodes and the whole cluster are the quorum service's to carry out: they are passed on, recorded, and their answers told.</summary>
public abstract class When_nodes_are_commanded(RealEngines? servers) : A_scheduler(servers)
{
    /// <summary>The word of an operator names the life of the node it was said about, however late it is delivered.</summary>
    [Fact]
    [Trait("Rule", "S5")]
    public async Task An_acknowledged_fence_names_the_incarnation_that_is_lost()
    {
        await FormAsync();
        using HttpResponseMessage online = await Cluster.First.Http.PostAsJsonAsync("/api/nodes/n3/acknowledge-fence", new { });
        await Cluster.SetAsync("n3", NodeState.Lost);
        await Eventually.HoldsAsync(
            "the loss is stored",
            async () => (await Cluster.First.Http.GetFromJsonAsync<List<NodeView>>("/api/nodes", System.Text.Json.JsonSerializerOptions.Web))!
                .Single(node => node.Name.Value == "n3").State == NodeState.Lost);

        using HttpResponseMessage lost = await Cluster.First.Http.PostAsJsonAsync("/api/nodes/n3/acknowledge-fence", new { });

        Assert.Equal(HttpStatusCode.Conflict, online.StatusCode);
        Assert.Equal(HttpStatusCode.Accepted, lost.StatusCode);
        await Eventually.HoldsAsync("it is passed on", () => Task.FromResult(Cluster.Acknowledged.Count == 1));
        Assert.Equal("c1", Cluster.Acknowledged[0].Incarnation?.Value);
    }

    /// <summary>The word about an earlier life answered one about the present: the operator thought that this one was fenced, and it was not.</summary>
    [Theory]
    [InlineData("fence")]
    [InlineData("acknowledge-fence")]
    public async Task A_request_id_used_for_another_life_of_a_node_is_refused(string command)
    {
        await FormAsync();

        HttpStatusCode[] answers =
        [
            await PostAsync(new { requestId = "r1", incarnation = "c1" }),
            await PostAsync(new { requestId = "r1", incarnation = "c2" }),
            await PostAsync(new { requestId = "r1", incarnation = "c1" }),
        ];

        Assert.Equal([HttpStatusCode.Accepted, HttpStatusCode.Conflict, HttpStatusCode.Accepted], answers);

        async Task<HttpStatusCode> PostAsync(object body)
        {
            using HttpResponseMessage answer = await Cluster.First.Http.PostAsJsonAsync($"/api/nodes/n3/{command}", body);
            Assert.Equal(
                answer.StatusCode == HttpStatusCode.Conflict,
                (await answer.Content.ReadAsStringAsync()).Contains($"was used for another command: {command} n3, incarnation c1", StringComparison.Ordinal));
            return answer.StatusCode;
        }
    }

    /// <summary>Source: DESIGN 4. The quorum service carries it out; here it is passed on once and its answer waited for.</summary>
    [Fact]
    public async Task Maintenance_is_passed_on_and_answered_by_who_switches_it()
    {
        await FormAsync();
        TaskCompletionSource<SetMaintenance> heard = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Cluster.First.Endpoints.ConnectAsync("test.maintenance", endpoint => endpoint.Temporary().On<SetMaintenance>(async (message, _, ct) =>
        {
            heard.TrySetResult(message);
            await Cluster.First.Bus.TryPublishAsync(
                new CommandAnswered { RequestId = message.RequestId, Operation = message.RequestId, Result = ResultCode.Success, Code = 0, Reasons = ["confirmed"] }, ct);
        }));

        // What is sent before the other side listens is sent again: time has to pass for that, and must not pass for who waits.
        using HttpResponseMessage taken = await Cluster.First.Http.PostAsJsonAsync("/api/maintenance/on", new { requestId = "m1" });
        await Cluster.PassUntilAsync("maintenance is passed on", () => heard.Task.IsCompleted);
        using HttpResponseMessage done = await Cluster.First.Http.PostAsJsonAsync("/api/maintenance/on?wait=100", new { requestId = "m1" });
        using HttpResponseMessage again = await Cluster.First.Http.PostAsJsonAsync("/api/maintenance/on?wait=20", new { requestId = "m1" });
        using HttpResponseMessage other = await Cluster.First.Http.PostAsJsonAsync("/api/maintenance/off", new { requestId = "m1" });
        using HttpResponseMessage wrong = await Cluster.First.Http.PostAsJsonAsync("/api/maintenance/maybe", new { });

        Assert.Equal(
            [HttpStatusCode.Accepted, HttpStatusCode.OK, HttpStatusCode.OK, HttpStatusCode.Conflict, HttpStatusCode.BadRequest],
            new[] { taken, done, again, other, wrong }.Select(reply => reply.StatusCode));
        Assert.Equal(new SetMaintenance { RequestId = "m1", IsOn = true }, await heard.Task);
        Assert.Contains("confirmed", await done.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <summary>The announcement may have gone by before; what is sent here to the queue alone comes without any.</summary>
    [Fact]
    public async Task Who_waits_hears_of_an_answer_as_soon_as_it_is_stored()
    {
        await FormAsync();
        using HttpResponseMessage taken = await Cluster.First.Http.PostAsJsonAsync("/api/maintenance/on", new { requestId = "m2" });
        TaskCompletionSource<CommandAnswered> waiter = Cluster.First.Services.GetRequiredService<AnswerWaiters>().Wait("m2");

        await Cluster.First.Bus.TrySendAsync(
            new CommandAnswered { RequestId = "m2", Operation = "m2", Result = ResultCode.Success, Code = 0, Reasons = ["stored"] }, SchedulerHost.Queue);

        Assert.Equal(HttpStatusCode.Accepted, taken.StatusCode);
        Assert.Equal(["stored"], (await waiter.Task.WaitAsync(TimeSpan.FromSeconds(20))).Reasons);
    }

    /// <summary>Who acknowledged a fence, and when, is asked after the worst nights: by whichever way the order came.</summary>
    [Fact]
    public async Task An_order_that_came_over_the_bus_is_recorded_with_its_answer()
    {
        await FormAsync();
        CommandAnswered answer = new()
        {
            RequestId = "by-bus", Operation = "by-bus", Command = OrderName.AcknowledgeFence, Node = new("n3"), Result = ResultCode.Success, Code = 0, Reasons = ["n3 is off"],
        };

        await Cluster.First.Bus.TryPublishAsync(answer);
        await Cluster.First.Bus.TryPublishAsync(answer);
        OperationView? recorded = null;
        await Eventually.HoldsAsync("it is recorded", async () =>
            (recorded = (await Cluster.First.Http.GetFromJsonAsync<OperationView[]>("/api/operations", JsonSerializerOptions.Web))?.SingleOrDefault(operation => operation.RequestId == "by-bus")) is not null);

        Assert.Equal(("acknowledge-fence", "n3", "answered", 0, "n3 is off"), (recorded?.Command, recorded?.Node?.Value, recorded?.State, recorded?.Code, recorded?.Reasons[0]));
    }

    [Theory]
    [InlineData("fence")]
    [InlineData("acknowledge-fence")]
    public async Task An_incarnation_and_a_node_that_cannot_be_stored_are_refused(string command)
    {
        await FormAsync();
        HttpClient http = Cluster.First.Http;

        using HttpResponseMessage order = await http.PostAsync($"/api/nodes/n3/{command}", new StringContent("""{"incarnation": "c\u00001"}"""));
        using HttpResponseMessage node = await http.PostAsync($"/api/nodes/n%003/{command}", null);
        using HttpResponseMessage log = await http.GetAsync("/api/fencing?node=n%003");

        Assert.All([order, node, log], response => Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode));
        Assert.Contains("incarnation", await order.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <summary>A device that does not answer is tried every minute for ever.</summary>
    [Fact]
    public async Task Of_what_fence_agents_came_to_only_the_last_is_kept()
    {
        await FormAsync();
        await Cluster.ExecuteAsync("""
            INSERT INTO scheduler_fence_attempt (node, at, document)
            WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000)
            SELECT 'n3', i, '{}' FROM n
            """);

        await Cluster.First.Bus.TryPublishAsync(Attempt("n4"));
        await Cluster.First.Bus.TryPublishAsync(Attempt("n3"));

        await Eventually.HoldsAsync("the newest of n3 is there", async () => await Cluster.ScalarAsync<long>("SELECT MAX(at) FROM scheduler_fence_attempt WHERE node = 'n3'") > 10_000_000);
        Assert.Equal(10_000, await Cluster.ScalarAsync<long>("SELECT COUNT(*) FROM scheduler_fence_attempt WHERE node = 'n3'"));
        await Eventually.HoldsAsync("that of n4 stays", async () => await Cluster.ScalarAsync<long>("SELECT COUNT(*) FROM scheduler_fence_attempt WHERE node = 'n4'") == 1);

        FenceAttempted Attempt(string node) => new()
        {
            Node = new(node),
            Incarnation = new("c1"),
            Round = 1,
            Method = "m",
            Device = "d",
            Agent = "a",
            Action = "off",
            Outcome = "failed",
            Detail = "",
            At = Cluster.Time.GetUtcNow(),
            DurationMilliseconds = 1,
            Replica = "q1",
        };
    }

    private async Task FormAsync()
    {
        await StartAsync("""<service name="web"/>""");
        await Cluster.FormAsync();
    }
}

public sealed class When_nodes_are_commanded_in_memory() : When_nodes_are_commanded(null);

[Trait("Run", "long")]
public sealed class When_nodes_are_commanded_on_real_engines(RealEngines servers) : When_nodes_are_commanded(servers), IClassFixture<RealEngines>;
