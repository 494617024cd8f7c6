using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Parked;
using Quorate.Hosting.Settings;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Hosting;
using Quorate.Tests.Integration.Scheduler;
using Quorate.Tests.Integration.Support;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Outages;

[Trait("Level", "2")]
public sealed class When_a_replica_cannot_publish(RealEngines servers) : IClassFixture<RealEngines>
{
    private const int ConnectionLost = 1561;

    private readonly string _prefix = $"t{Guid.NewGuid():N}"[..9] + ".";

    [Fact]
    public async Task It_stops_consuming_until_a_new_connection_can_publish()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        using LogBook logs = new();
        await using LampHost lamps = await StartAsync(wire.Through(broker), logs: logs);
        await using IConnection connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();

        wire.DropsConfirms = true;
        await Eventually.HoldsAsync("the consumer is gone", async () => await channel.ConsumerCountAsync(_prefix + LampHost.Queue) == 0);
        await channel.BasicPublishAsync($"{_prefix}Quorate.Tests.Integration.Hosting:LampSwitched", "", """{"name":"hall"}"""u8.ToArray());
        await Eventually.HoldsAsync("a new connection fails its test", () => logs.Logged(1562).Count > 0);

        Assert.Contains("cannot publish", Assert.Single(logs.Logged(ConnectionLost)), StringComparison.Ordinal);
        Assert.False(lamps.Bus.IsReady);
        Assert.Equal(0, await lamps.CountAsync("hall"));
        wire.DropsConfirms = false;
        await Eventually.HoldsAsync("the waiting message is handled", async () => await lamps.CountAsync("hall") == 1);
        await Eventually.HoldsAsync("its result is published", async () => await lamps.OutboxRowsAsync() == 0);
    }

    [Fact]
    public async Task It_logs_each_cause_once_without_a_stack_trace_and_then_the_reconnection()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        using RecordingLogger log = new();
        await using LampHost lamps = await StartAsync(wire.Through(broker), logs: log);

        wire.Cut();
        await Eventually.HoldsAsync("a new connection fails", () => log.Lines.Any(static line => line.Id == 1562));
        wire.Heal();
        await Eventually.HoldsAsync("it has reconnected", () => log.Lines.Count(static line => line.Id == 1560) == 2);

        RecordingLogger.Line[] warnings = [.. log.Lines.Where(static line => line.Level >= LogLevel.Warning)];
        Assert.Single(warnings, static line => line.Id == ConnectionLost);
        Assert.Equal(warnings.Distinct(), warnings);
        Assert.All(warnings, static line => Assert.True(line is { Id: >= 1500, Failure: null }, $"{line}"));
    }

    [Fact]
    public async Task A_connection_that_ends_during_its_test_is_replaced_without_the_timeout()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        using LogBook logs = new();
        using LoggerFactory loggers = new([logs]);
        await using BusSupervisor bus = new(new QuorateOptions { Bus = wire.Through(broker), BusPrefix = _prefix }, loggers);
        wire.StallChannels();
        _ = bus.StartAsync();
        await Eventually.HoldsAsync("the test has begun", () => wire.HasStalled);

        wire.Cut();
        wire.Heal();
        await Eventually.HoldsAsync("it has connected", () => bus.IsReady);

        Assert.Contains(logs.Logged(1562), static line => line.Contains("ended before", StringComparison.Ordinal));
        Assert.Empty(logs.Logged(1515));
    }

    [Fact]
    public async Task A_slow_active_broker_gets_a_retried_message_once()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        await using BusConnection bus =
            BusConnection.Create(new QuorateOptions { Bus = wire.Through(broker), BusPrefix = _prefix, BusNodesAreProxies = true });
        await using IConnection connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();
        await bus.StartAsync();
        string queue = await channel.QueueDeclareAsync();
        string exchange = BusProbe.PublishExchange(bus.Options);
        await channel.QueueBindAsync(queue, _prefix + exchange, "");
        Guid id = Guid.NewGuid();

        wire.Stall();
        await Assert.ThrowsAsync<BusUnavailableException>(() => SendAsync(seconds: 0.3));
        await Assert.ThrowsAsync<BusUnavailableException>(() => SendAsync(seconds: 0.3));
        wire.Heal();

        Assert.True(await SendAsync(seconds: 30));
        Assert.Equal(1u, await channel.MessageCountAsync(queue));

        Task<bool> SendAsync(double seconds) => bus.DeliverAsync(
            new BusPing { Sequence = 1 }, typeof(BusPing), id, exchange, TimeSpan.FromSeconds(seconds), default);
    }

    [Fact]
    public async Task Its_replay_of_a_parked_message_times_out_and_releases_the_lock()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        await using LampHost lamps = await StartAsync(broker.AbsoluteUri);
        await using IConnection connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync(new CreateChannelOptions(true, true));
        await channel.BasicPublishAsync(
            "", $"{_prefix}{LampHost.Queue}_dead", mandatory: true, new BasicProperties(), """{"name":"hall"}"""u8.ToArray());
        ParkedMessages parked = new(
            lamps.Database, new QuorateOptions { Bus = wire.Through(broker), BusPrefix = _prefix }, NullLogger<ParkedMessages>.Instance);
        await Eventually.HoldsAsync("it is parked", async () => await channel.MessageCountAsync($"{_prefix}{LampHost.Queue}_dead") == 1);

        wire.DropsConfirms = true;
        await Assert.ThrowsAsync<BusUnavailableException>(
            () => parked.ActAsync([LampHost.Queue], _ => true, isReplay: true, default).WaitAsync(TimeSpan.FromSeconds(30)));

        await Eventually.HoldsAsync("it stays parked", async () => (await parked.ListAsync([LampHost.Queue], default)).Parked.Count > 0);
    }

    [Fact]
    public async Task It_moves_to_the_next_broker_when_its_broker_hangs()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        await using LampHost lamps = await StartAsync(wire.Through(broker), $"{broker.Host}:{broker.Port}");

        wire.Stall();
        await lamps.Work().RunAsync((work, _) => work.Outbox.PublishAsync(new LampReported { Name = "hall", Count = 1 }, "hall"), default);

        await Eventually.HoldsAsync("the queue of this process receives again", () => !lamps.Reports.IsEmpty);
    }

    [Fact]
    public async Task In_a_cluster_it_tries_a_new_connection_to_the_same_broker_before_the_next_one()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using Wire wire = Wire.To(broker);
        using RecordingLogger log = new();
        await using LampHost lamps = await StartAsync(wire.Through(broker), $"{broker.Host}:{broker.Port}", log);

        wire.DropsConfirms = true;
        await Eventually.HoldsAsync("it has reconnected", () => log.Lines.Count(static line => line.Id == 1560) == 2);

        Assert.Equal([1560, ConnectionLost, 1562, 1560], log.Lines.Select(static line => line.Id).Where(id => id is >= 1560 and <= 1562));
    }

    [Fact, Trait("Rule", "S13")]
    public async Task An_event_that_a_subscriber_rejects_does_not_delay_an_operation()
    {
        Uri broker = new(await servers.RabbitMqAsync());
        await using LampHost lamps = await StartAsync(broker.AbsoluteUri);
        await using IConnection connection = await new ConnectionFactory { Uri = broker }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();
        Dictionary<string, object?> full = new() { ["x-max-length"] = 0, ["x-overflow"] = "reject-publish" };
        await channel.QueueDeclareAsync($"{_prefix}full", exclusive: true, arguments: full);
        await channel.QueueBindAsync($"{_prefix}full", $"{_prefix}Quorate.Tests.Integration.Hosting:LampReported", "");

        await lamps.Work().RunAsync(
            async (work, _) =>
            {
                await work.Outbox.PublishAsync(new LampReported { Name = "hall", Count = 0 }, "hall");
                await work.Outbox.SendAsync(new LampSwitched { Name = "hall" }, LampHost.Queue, "hall");
            },
            CancellationToken.None);

        await Eventually.HoldsAsync("the operation arrives", async () => await lamps.CountAsync("hall") == 1);
        Assert.False(await lamps.Services.GetRequiredService<IBusSender>().TryPublishAsync(new LampReported { Name = "hall", Count = 2 }));
    }

    [Fact]
    public void A_pause_of_the_process_is_not_a_broken_connection()
    {
        ManualTimeProvider time = new();
        PublishHealth health = new(time);
        long beforePause = time.GetTimestamp();

        time.Advance(TimeSpan.FromSeconds(90));

        TimeSpan limit = new SessionBackOff(time).FailureTime;
        Assert.False(health.Failed(beforePause, limit));
        Assert.False(health.Failed(beforePause, limit));
        Assert.True(health.Failed(time.GetTimestamp(), limit));
        health.Responded();
        Assert.False(health.Failed(time.GetTimestamp(), limit));
    }

    private async Task<LampHost> StartAsync(string bus, string nodes = "", ILoggerProvider? logs = null) => await LampHost.StartAsync(
        new QuorateOptions { Bus = bus, BusNodes = nodes, BusPrefix = _prefix, Database = await servers.NewPostgresDatabaseAsync() },
        logs: logs);
}
