using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting;
using Quorate.Hosting.Access;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Replies;
using Quorate.Hosting.Settings;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Access;

/// <summary>The receiver's check of <c>user_id</c> on a real broker, with a queue that consumes every message of nodes.</summary>
[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_a_node_sends_to_another(BrokerWithUsers broker)
{
    private const string Sender = "executor.n1";

    private static readonly NodeName Receiver = new("N2.b");
    private static readonly Type[] Types = [.. BusTraffic.Messages().Where(type => BusTraffic.RouteOf(type)?.IsFromNodes == true)];

    private readonly string _queue = QueueNames.Clones(Receiver, new($"{Guid.NewGuid():N}"));
    private readonly ConcurrentQueue<(string Type, string? User)> _accepted = new();

    [Theory]
    [InlineData("n1", Sender, false, true)]
    [InlineData("n3", Sender, false, false)]
    [InlineData("n1", null, false, false)]
    [InlineData("n1", null, true, true)]
    [InlineData("n3", Sender, true, false)]
    public async Task A_message_needs_the_user_of_its_node_unless_the_broker_admits_the_last_release(
        string named, string? user, bool isUpgrading, bool isAccepted)
    {
        await GrantAsync(isUpgrading);
        try
        {
            await using ServiceProvider receiver = await StartAsync("executor.n2.b", Receiver.Value);
            await using IAsyncDisposable queue = await ListenAsync(receiver);
            await using AmqpUser node = await AmqpUser.ConnectAsync(broker.AddressOf(Sender));

            foreach (Type type in Types)
            {
                Assert.True(await node.MayPublishAsync(BrokerWithUsers.Prefix + _queue, BodyOf(type, named), type.Name, user));
            }

            await Eventually.HoldsAsync("each is consumed or parked", async () => _accepted.Count + await ParkedAsync() == Types.Length);
            Assert.Equal(
                isAccepted ? Types.Select(type => type.Name) : [], _accepted.Select(each => each.Type).Order(StringComparer.Ordinal));
        }
        finally
        {
            await GrantAsync(isUpgrading: false);
            await broker.ForgetMessagesAsync();
        }
    }

    [Fact]
    public async Task A_replay_needs_no_user()
    {
        await using ServiceProvider receiver = await StartAsync("executor.n2.b", Receiver.Value);
        await using IAsyncDisposable queue = await ListenAsync(receiver);
        await using AmqpUser scheduler = await AmqpUser.ConnectAsync(broker.AddressOf("scheduler"));
        BasicProperties properties = new()
        {
            Headers = new Dictionary<string, object?> { [TypedJson.TypeHeader] = EntityNames.UrnOf(nameof(OperationEnded)) },
        };

        await scheduler.MayAsync(async channel => await channel.BasicPublishAsync(
            "", BrokerWithUsers.Prefix + _queue, false, properties, Encoding.UTF8.GetBytes(BodyOf(typeof(OperationEnded), "n1"))));

        await Eventually.HoldsAsync("it is consumed", () => _accepted.Contains((nameof(OperationEnded), null)));
    }

    [Fact]
    public async Task A_notice_of_a_clone_arrives_and_a_missing_queue_is_no_outage()
    {
        await using ServiceProvider receiver = await StartAsync("executor.n2.b", Receiver.Value);
        await using IAsyncDisposable queue = await ListenAsync(receiver);
        await using ServiceProvider sender = await StartAsync(Sender, "n1");
        await using IAsyncDisposable own = await ListenAsync(sender, QueueNames.Clones(new("n1"), new($"{Guid.NewGuid():N}")));
        IBusSender bus = sender.GetRequiredService<IBusSender>();
        InstanceNotified notice = new() { Node = new("n1"), Sequence = 1, AttributeVersion = 1 };

        Assert.Equal(SendOutcome.NoQueue, await bus.AskAsync(notice, $"{QueueNames.Clones(Receiver, new("gone"))}?durable=false"));
        Assert.Equal(SendOutcome.Sent, await bus.AskAsync(notice, $"{_queue}?durable=false"));

        await Eventually.HoldsAsync("it is consumed", () => _accepted.Contains((nameof(InstanceNotified), Sender)));
    }

    [Fact]
    public async Task The_queue_for_notices_waits_for_the_permission_to_send_them()
    {
        await using ServiceProvider node = await StartAsync(Sender, "n1");

        await Assert.ThrowsAsync<BusUnavailableException>(() => node.GetRequiredService<IBusEndpoints>().ConnectAsync(
            "executor.n1.a-clones", endpoint => endpoint.RequiredPermission = "executor.n2.a"));
    }

    /// <summary>This is how the rmtab service changes to its node's user without a restart.</summary>
    [Fact]
    public async Task A_new_connection_uses_the_login_that_the_file_has_now()
    {
        string file = Path.Combine(broker.Root, "changing");
        string former = new UriBuilder(broker.Address) { Path = "cluster" }.Uri.AbsoluteUri;
        await File.WriteAllTextAsync(file, former);
        await using ServiceProvider rmtab = await StartAsync(new() { Bus = former, BusFile = file, Node = "n1" });
        await using IAsyncDisposable queue = await rmtab.GetRequiredService<IBusEndpoints>().ConnectAsync(
            $"rmtab.n1.{Guid.NewGuid():N}", endpoint => endpoint.Temporary().On<RequestRmtab>(NoteAsync));

        await File.WriteAllTextAsync(file, broker.AddressOf(Sender));
        rmtab.GetRequiredService<BusConnection>().Replace("its user was deleted");

        await Eventually.HoldsAsync("it publishes and consumes as the node", async () =>
            await rmtab.GetRequiredService<IBusSender>().TryPublishAsync(new RequestRmtab { RequestedBy = new("n1") })
            && _accepted.Contains((nameof(RequestRmtab), Sender)));
    }

    private static string BodyOf(Type type, string node) => Encoding.UTF8.GetString(ReplyChannel.BodyOf(NodeMessages.Of(type, node), type));

    private Task GrantAsync(bool isUpgrading) =>
        broker.GrantAsync(BusPermissions.Of(BusParty.Executor, BrokerWithUsers.Prefix, Receiver, isUpgrading));

    private Task<ServiceProvider> StartAsync(string user, string node) => StartAsync(new() { Bus = broker.AddressOf(user), Node = node });

    private static async Task<ServiceProvider> StartAsync(QuorateOptions options)
    {
        options.BusPrefix = BrokerWithUsers.Prefix;
        ServiceProvider services = new ServiceCollection().AddLogging(logging => logging.ClearProviders())
            .AddQuorateBus(options, "executor").BuildServiceProvider();
        await services.GetRequiredService<BusConnection>().StartAsync();
        return services;
    }

    private Task<IAsyncDisposable> ListenAsync(ServiceProvider node, string? queue = null) =>
        node.GetRequiredService<IBusEndpoints>().ConnectAsync(queue ?? _queue, endpoint =>
        {
            endpoint.OfOneLife(TimeSpan.FromMinutes(1), static () => { }).RequiredPermission = "executor.other.a-clones";
            MethodInfo accept = GetType().GetMethod(nameof(Accept), BindingFlags.Instance | BindingFlags.NonPublic)!; // declared below
            Array.ForEach(Types, type => accept.MakeGenericMethod(type).Invoke(this, [endpoint]));
        });

    private void Accept<T>(EndpointBuilder endpoint) where T : class => endpoint.OnSent<T>(NoteAsync);

    private Task NoteAsync(object message, Delivery delivery, CancellationToken cancellation)
    {
        _accepted.Enqueue((message.GetType().Name, delivery.User));
        return Task.CompletedTask;
    }

    private async Task<long> ParkedAsync()
    {
        await using IConnection connection =
            await new ConnectionFactory { Uri = new(broker.AddressOf("scheduler")) }.CreateConnectionAsync();
        BrokerQueues queues = new(new QuorateOptions { BusPrefix = BrokerWithUsers.Prefix });
        return (await queues.CountAsync(connection, $"{_queue}_error", default))?.Ready ?? 0;
    }
}
