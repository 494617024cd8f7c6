using System.Text.Json;
using MassTransit;
using Quorate.Client;
using Quorate.Client.Bus;
using Quorate.Client.MassTransit;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Access;

/// <summary>MassTransit on a real broker, with the permissions that <c>quorate broker users</c> grants.</summary>
[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_a_program_uses_MassTransit(BrokerWithUsers broker)
{
    private const string Prefix = BrokerWithUsers.Prefix;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);
    private static readonly ServiceName Web = ServiceName.Parse("web");
    private static readonly EnableService Enable = new() { RequestId = "enable", Service = Web };
    private static readonly BanService Ban = new() { RequestId = "ban", Service = Web, Node = new("n1"), Seconds = 3600 };
    private static readonly UnbanService Unban = new() { RequestId = "unban", Service = Web, Node = Ban.Node };

    [Fact]
    public async Task A_plain_request_client_commands_as_operator_and_queries_as_observer()
    {
        await using ClusterOfUsers cluster = await StartClusterAsync();
        await using var commander = await MassTransitProgram.StartPlainAsync(broker.AddressOf("operator"));
        await using var observer = await MassTransitProgram.StartPlainAsync(broker.AddressOf("observer"));

        CommandAnswered banned = await Addressed<BanService>(commander).ExecuteAsync(Ban, WaitMax);
        CommandAnswered repeated = await Addressed<RelocateService>(commander).ExecuteAsync(
            new RelocateService { RequestId = Ban.RequestId, Service = Web, Ban = Ban.Node, BanSeconds = Ban.Seconds }, WaitMax);
        ServiceView during = await QueryAsync(Addressed<GetService>(observer));
        await Addressed<UnbanService>(commander).ExecuteAsync(Unban, WaitMax);
        CommandAnswered locked = await Addressed<LockServices>(commander).ExecuteAsync(new LockServices { RequestId = "lock" }, WaitMax);

        Assert.Equal((ResultCode.Success, ResultCode.Success, banned.Operation), (banned.Result, locked.Result, repeated.Operation));
        Assert.Contains("banned", during.Flags);
        Assert.DoesNotContain("banned", (await QueryAsync(Addressed<GetService>(observer))).Flags);
    }

    [Fact]
    public async Task One_registration_gives_requests_publishing_and_events_over_TLS()
    {
        await using ClusterOfUsers cluster = await StartClusterAsync();
        await using var commander = await MassTransitProgram.StartAsync(Credentials("operator", FreePort.Find(), broker.EncryptedPort));
        await using var observer = await MassTransitProgram.StartAsync(Credentials("observer", broker.EncryptedPort));

        CommandAnswered enabled = await commander.Bus.CreateRequestClient<EnableService>().ExecuteAsync(Enable, WaitMax);
        IRequestClient<GetService> queries = observer.Bus.CreateRequestClient<GetService>();
        ServiceView view = await queries.QueryAsync<GetService, ServiceView>(new() { Service = Web });
        await Assert.ThrowsAsync<RequestRejectedException>(() => queries.QueryAsync<GetService, ServiceView>(new() { Service = new("x") }));
        var refusal = await Assert.ThrowsAsync<AccessDeniedException>(
            () => observer.Bus.CreateRequestClient<BanService>().ExecuteAsync(Ban, WaitMax));
        await Assert.ThrowsAsync<AccessDeniedException>(() => observer.Bus.Publish(Unban).WaitAsync(WaitMax));
        await commander.Bus.Publish(new DisableService { RequestId = "disable", Service = Web }).WaitAsync(WaitMax);

        Assert.Equal((ResultCode.Success, "operator", ServiceState.Started), (enabled.Result, enabled.Author, view.State));
        Assert.Contains("ACCESS_REFUSED", refusal.Message, StringComparison.Ordinal);
        await ExpectEventAsync(observer, ServiceState.Disabled);
        await ExpectEventAsync(commander, ServiceState.Disabled);
        await ExpectEveryCommandAnsweredAsync(commander.Bus);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task A_lost_connection_repeats_no_command_and_loses_no_event()
    {
        await using ClusterOfUsers cluster = await StartClusterAsync();
        await using Wire wire = Wire.To(new Uri($"amqps://127.0.0.1:{broker.EncryptedPort}"));
        await using var program = await MassTransitProgram.StartAsync(Credentials("operator", wire.Port));
        await program.Bus.CreateRequestClient<UnbanService>().ExecuteAsync(Unban, WaitMax);

        wire.Stall();
        Task<CommandAnswered> enabling = program.Bus.CreateRequestClient<EnableService>().ExecuteAsync(Enable, 2 * WaitMax);
        await cluster.PostAsync($"/api/services/web/enable?requestId={Enable.RequestId}&wait=30");
        wire.Cut();
        wire.Heal();

        Assert.Equal((ResultCode.Success, "oncall"), ((await enabling).Result, (await enabling).Author));
        await ExpectEventAsync(program, ServiceState.Started, "oncall");
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task The_scheduler_restores_the_exchanges_that_an_observer_can_delete()
    {
        await using ClusterOfUsers cluster = await StartClusterAsync();
        await using AmqpUser observer = await AmqpUser.ConnectAsync(broker.AddressOf("observer"));
        await using QuorateBusClient client = new([broker.AddressOf("operator")], new() { Prefix = Prefix });

        Assert.True(await observer.MayAsync(channel => channel.ExchangeDeleteAsync($"{Prefix}GetCluster")));
        await Eventually.HoldsAsync("the exchange has another type", async () => await Record.ExceptionAsync(() => observer.MayAsync(
            async channel =>
            {
                await channel.ExchangeDeleteAsync($"{Prefix}GetService");
                await channel.ExchangeDeclareAsync($"{Prefix}GetService", ExchangeType.Direct);
            })) is null);
        await client.EnableAsync("web");

        await Eventually.HoldsAsync(
            "queries work",
            async () => await Record.ExceptionAsync(() => Task.WhenAll(client.GetClusterAsync(), client.GetServiceAsync("web"))) is null,
            WaitMax);
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task The_scheduler_works_before_the_broker_permits_an_exchange_and_binds_it_later()
    {
        await using AmqpUser administrator = await AmqpUser.ConnectAsync(new UriBuilder(broker.Address) { Path = "cluster" }.ToString());
        await administrator.MayAsync(channel => channel.ExchangeDeleteAsync($"{Prefix}GetHistory"));
        try
        {
            await broker.GrantAsync(WithoutHistory(BusParty.Scheduler));
            await using ClusterOfUsers cluster = await StartClusterAsync();
            await using QuorateBusClient client = new([broker.AddressOf("operator")], new() { Prefix = Prefix });

            await client.BanAsync("web", "n1");
            Assert.Contains("banned", (await client.GetServiceAsync("web")).Flags);
            Assert.Contains(cluster.Log.Lines, line => line.Contains($"permit the exchange {Prefix}GetHistory", StringComparison.Ordinal));
            await broker.UsersAsync("cluster", "--management", broker.Management);

            await Eventually.HoldsAsync(
                "GetHistory is bound", async () => await Record.ExceptionAsync(() => client.GetHistoryAsync("web")) is null, WaitMax);
        }
        finally
        {
            await broker.UsersAsync("cluster", "--management", broker.Management);
        }
    }

    [Fact]
    public async Task Bad_credentials_are_reported_without_the_password()
    {
        string address = new UriBuilder(broker.AddressOf("observer")) { Password = "hunter2" }.ToString();

        Exception[] errors =
        [
            Assert.Throws<InvalidDataException>(() => BusCredentials.Load(Path.Combine(broker.Secrets, "observer"))),
            await Assert.ThrowsAsync<ArgumentException>(() => MassTransitProgram.StartAsync(new() { Role = "x", Addresses = [address] })),
            await Assert.ThrowsAsync<ArgumentException>(() => MassTransitProgram.StartAsync(new() { Role = "observer", Addresses = [] })),
            await Assert.ThrowsAsync<ArgumentException>(
                () => MassTransitProgram.StartAsync(new() { Role = "observer", Addresses = [address], CertificateAuthority = "ca.pem" })),
            await Assert.ThrowsAsync<RabbitMqConnectionException>(
                () => MassTransitProgram.StartAsync(new() { Role = "observer", Addresses = [address] })),
        ];

        Assert.Contains("ACCESS_REFUSED", $"{errors[^1]}", StringComparison.Ordinal);
        Assert.All(errors, error => Assert.DoesNotContain("hunter2", $"{error}", StringComparison.Ordinal));
    }

    /// <summary>The commands have expired, so that their consumers refuse them.</summary>
    private static async Task ExpectEveryCommandAnsweredAsync(IBus bus)
    {
        foreach (Type type in BusTraffic.Messages().Where(typeof(ICommand).IsAssignableFrom))
        {
            dynamic? command = JsonSerializer.Deserialize(
                $$"""
                {"requestId":"{{type.Name}}","expiresAt":"2020-01-01T00:00:00Z","service":"web","node":"n1","text":"x","isOn":true,"era":1}
                """,
                type, JsonSerializerOptions.Web);
            await ExpectRefusalAsync(bus, command);
        }
    }

    /// <summary>The request id is the name of the type, so an unknown outcome names the command that lacks a consumer.</summary>
    private static async Task ExpectRefusalAsync<T>(IBus bus, T command) where T : class, ICommand =>
        Assert.True((await bus.CreateRequestClient<T>().ExecuteAsync(command, WaitMax)).IsRefused, typeof(T).Name);

    private static BusGrant WithoutHistory(BusParty party)
    {
        BusGrant grant = BusPermissions.Of(party, Prefix, null);
        const string NoHistory = "^(?!.*GetHistory)";
        return new(grant.User, NoHistory + grant.Configure, NoHistory + grant.Write, NoHistory + grant.Read);
    }

    private static IRequestClient<T> Addressed<T>(MassTransitProgram program) where T : class =>
        program.Bus.CreateRequestClient<T>(new Uri($"exchange:{Prefix}{typeof(T).Name}"));

    private static async Task<ServiceView> QueryAsync(IRequestClient<GetService> client) =>
        (await client.GetResponse<ServiceView>(new GetService { Service = Web }).WaitAsync(WaitMax)).Message;

    private static Task ExpectEventAsync(MassTransitProgram program, ServiceState state, string author = "operator") =>
        Eventually.HoldsAsync(
            () => $"the event {state} has arrived; {string.Join('\n', program.Log.Lines)}",
            () => program.Events.Any(change => change.To == state && change.Author == author), WaitMax);

    private async Task<ClusterOfUsers> StartClusterAsync()
    {
        ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        await cluster.UntilAsync("web", ServiceState.Disabled);
        return cluster;
    }

    private BusCredentials Credentials(string role, params int[] ports) => new()
    {
        Role = role,
        Prefix = Prefix,
        CertificateAuthority = File.ReadAllText(broker.Certificate),
        Addresses =
            [.. ports.Select(port => $"{new UriBuilder(broker.AddressOf(role)) { Scheme = "amqps", Host = "localhost", Port = port }}")],
    };
}
