using MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Injection;

/// <summary>A sound command over which its handler fails is parked, and whoever waits for it is told. Previously he waited for ever.</summary>
[Trait("Level", "2")]
public sealed class When_a_command_cannot_be_handled(RealEngines servers) : An_outsider(servers), IClassFixture<RealEngines>
{
    private const string ErrorQueue = "scheduler.v1_error";
    private const string Disable = """{"requestId": "r1", "service": "web"}""";

    [Fact]
    public async Task It_is_answered_once_it_is_parked_and_everybody_hears_that()
    {
        await BeginAsync();
        await RefuseWritesAsync();

        OutsiderReply reply = await Outside.AskAsync("DisableService", Disable, message => message.CorrelationId = "c-1");

        Assert.Equal(("r1", "fail", false, "c-1"), (reply.RequestId, reply.Result, reply.IsRefused, reply.CorrelationId));
        Assert.Equal("", reply.Body.GetProperty("operation").GetString());
        Assert.Contains("no room", reply.Reason, StringComparison.Ordinal);
        Assert.Equal(1u, await Outside.CountAsync(ErrorQueue));
        await Eventually.HoldsAsync("it is published", () => Cluster.Answers.Any(answer => answer is { RequestId: "r1", Result: ResultCode.Fail, Operation: "" }));
    }

    /// <summary>The first answer has no operation, so it can be told from that of the command itself.</summary>
    [Fact]
    public async Task Put_back_it_is_carried_out_and_answered_with_its_operation()
    {
        await BeginAsync();
        await RefuseWritesAsync();
        await Outside.AskAsync("DisableService", Disable);
        await AllowWritesAsync();

        using HttpResponseMessage replayed = await Cluster.First.Http.PostAsync("/api/queues/replay", null);
        OutsiderReply reply = await Outside.NextAsync();
        OutsiderReply again = await Outside.AskAsync("DisableService", Disable);

        replayed.EnsureSuccessStatusCode();
        Assert.Equal(("r1", "success"), (reply.RequestId, reply.Result));
        Assert.NotEqual("", reply.Body.GetProperty("operation").GetString());
        Assert.Equal(reply.Body.ToString(), again.Body.ToString());
    }

    /// <summary>A conflict is tried again: nothing is said before that is over.</summary>
    [Fact]
    public async Task While_it_is_tried_again_nothing_is_answered()
    {
        await BeginAsync();
        await Cluster.ExecuteAsync("CREATE SEQUENCE tries");
        await Cluster.ExecuteAsync(
            """
            CREATE FUNCTION conflict() RETURNS trigger AS $$ BEGIN
                IF nextval('tries') < 4 THEN RAISE EXCEPTION 'somebody else was first' USING ERRCODE = '40001'; END IF;
                RETURN NEW; END $$ LANGUAGE plpgsql
            """);
        await Cluster.ExecuteAsync("CREATE TRIGGER conflicts BEFORE UPDATE ON scheduler_service FOR EACH ROW EXECUTE FUNCTION conflict()");

        OutsiderReply reply = await Outside.AskAsync("DisableService", Disable);

        Assert.Equal("success", reply.Result);
        Assert.DoesNotContain(Cluster.Answers, answer => answer.Operation.Length == 0);
    }

    /// <summary>The transport itself tells its clients that a consumer failed.</summary>
    [Fact]
    public async Task A_client_of_MassTransit_gets_the_fault_that_it_expects()
    {
        await BeginAsync();
        await RefuseWritesAsync();
        IBusControl bus = Bus.Factory.CreateUsingRabbitMq(configurator =>
            configurator.Host(new Uri(Cluster.Engines.Options.Bus.Replace("amqp:", "rabbitmq:", StringComparison.Ordinal)), static host =>
            {
                host.Username("guest");
                host.Password("guest");
            }));
        await bus.StartAsync();
        IRequestClient<DisableService> client = bus.CreateRequestClient<DisableService>(new Uri($"exchange:{Cluster.Engines.Options.BusPrefix}DisableService"));

        RequestFaultException fault = await Assert.ThrowsAsync<RequestFaultException>(() =>
            client.GetResponse<CommandAnswered>(new DisableService { RequestId = "r1", Service = new("service:web") }, timeout: TimeSpan.FromSeconds(20)));
        await bus.StopAsync();

        Assert.Contains("no room", fault.Message, StringComparison.Ordinal);
    }
}
