using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Cli;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Quorate.Tests.Integration.Access;

/// <summary>What the broker lets each user do, asked of the broker. The virtual host has no programs, only the exchanges that were imported.</summary>
[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_the_broker_has_users(BrokerWithUsers broker)
{
    private const string VirtualHost = "matrix";

    public static TheoryData<string> Users => ["quorum", "scheduler", "executor.n1", "operator", "responder", "observer"];

    [Fact]
    public void Both_ways_of_importing_end_well_and_tell_no_password()
    {
        Assert.All([broker.ByControl, broker.ByManagement], end =>
        {
            Assert.True(end.Code == 0, end.Error);
            Assert.All(Passwords(), password => Assert.DoesNotContain(password, end.Output + end.Error, StringComparison.Ordinal));
        });
        Assert.Contains("(new)", broker.ByControl.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("(new)", broker.ByManagement.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_secret_is_in_a_file_that_only_its_owner_reads()
    {
        string[] files = [.. Directory.GetFiles(broker.Secrets).Order(StringComparer.Ordinal)];

        Assert.Equal(
            ["executor.n1", "executor.n2.b", "observer", "operator", "quorum", "responder", "scheduler"],
            files.Select(file => Path.GetFileName(file)));
        Assert.All(files, file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, new FileInfo(file).UnixFileMode));
        Assert.All(Passwords(), password => Assert.Equal(43, password.Length));
        Assert.Equal(files.Length, Passwords().Distinct().Count());
    }

    [Theory]
    [MemberData(nameof(Users))]
    public async Task A_user_publishes_what_is_its_own_to_say_and_nothing_else(string user)
    {
        await using AmqpUser party = await AmqpUser.ConnectAsync(broker.AddressOf(user, VirtualHost));
        List<string> different = [];
        foreach (BusRoute route in BusTraffic.Routes)
        {
            if (await party.MayPublishAsync(BrokerWithUsers.Prefix + route.Message)
                != (!route.IsSent && route.Senders.Overlaps(PartiesOf(user))))
            {
                different.Add(route.Message);
            }
        }

        Assert.Empty(different);
    }

    [Theory]
    [MemberData(nameof(Users))]
    public async Task A_user_hears_what_is_said_to_it_and_nothing_else(string user)
    {
        await using AmqpUser party = await AmqpUser.ConnectAsync(broker.AddressOf(user, VirtualHost));
        string queue = $"{BrokerWithUsers.Prefix}{user}.{Guid.NewGuid():N}";
        List<string> different = [];
        foreach (BusRoute route in BusTraffic.Routes)
        {
            if (await party.MaySubscribeAsync(BrokerWithUsers.Prefix + route.Message, queue)
                != (route.Receivers.Overlaps(PartiesOf(user)) && !IsAnswer(route)))
            {
                different.Add(route.Message);
            }
        }

        Assert.Empty(different);
    }

    /// <summary>The permission to declare an exchange is also the permission to delete it.</summary>
    [Theory]
    [InlineData("operator")]
    [InlineData("responder")]
    [InlineData("observer")]
    public async Task A_person_declares_only_the_exchanges_of_its_requests(string user)
    {
        await using AmqpUser person = await AmqpUser.ConnectAsync(broker.AddressOf(user, VirtualHost));

        await Assert.AllAsync(BusTraffic.Messages(), async type => Assert.Equal(
            (user != "responder" && type.IsAssignableTo(typeof(IQuery))) || (user == "operator" && type.IsAssignableTo(typeof(ICommand))),
            await person.MayAsync(channel => channel.ExchangeDeclareAsync(BrokerWithUsers.Prefix + type.Name, "fanout", durable: true))));
    }

    [Theory]
    [InlineData("matrix", "observer")]
    [InlineData("cluster", "responder")]
    public async Task A_queue_is_bounded_whatever_it_asks_for(string virtualHost, string user)
    {
        const int BytesMax = 32 << 20, Bytes = 4 << 20;
        await using AmqpUser reader = await AmqpUser.ConnectAsync(broker.AddressOf(user, virtualHost));
        string name = $"{BrokerWithUsers.Prefix}{user}.{Guid.NewGuid():N}";

        Assert.True(await reader.MayAsync(async channel =>
        {
            await channel.ExchangeDeclareAsync(name, "fanout", autoDelete: true);
            await channel.QueueDeclareAsync(name, durable: false, exclusive: true, autoDelete: true, new Dictionary<string, object?>
            {
                ["x-max-length-bytes"] = 10 * BytesMax,
            });
            await channel.QueueBindAsync(name, name, "");
            for (int sent = 0; sent <= BytesMax; sent += Bytes)
            {
                await channel.BasicPublishAsync(name, "", new byte[Bytes]);
            }

            Assert.Equal(BytesMax / Bytes, (int)await channel.MessageCountAsync(name));
        }));
    }

    [Fact]
    public async Task Only_readers_have_a_limit_of_connections_and_channels()
    {
        JsonElement users = await broker.ReadAsync("users");

        Assert.Equal(
            ["observer 200 2000", "responder 200 2000"],
            from user in users.EnumerateArray()
            let limits = user.GetProperty("limits")
            where limits.ValueKind == JsonValueKind.Object && limits.TryGetProperty("max-connections", out _)
            select $"{user.GetProperty("name")} {limits.GetProperty("max-connections")} {limits.GetProperty("max-channels")}");
    }

    [Fact]
    public async Task A_node_deletes_no_exchange_of_a_message_and_none_that_it_sends_notices_to()
    {
        await using AmqpUser node = await AmqpUser.ConnectAsync(broker.AddressOf("executor.n1", VirtualHost));

        await Assert.AllAsync(
            BusTraffic.Routes.Select(route => route.Message).Append("executor.n2.b.0123-clones"),
            async name => Assert.False(await node.MayAsync(channel => channel.ExchangeDeleteAsync(BrokerWithUsers.Prefix + name))));
    }

    [Fact]
    public async Task The_shared_user_of_rmtab_keeps_its_permissions_until_its_file_is_deleted()
    {
        string secrets = Directory.CreateDirectory(Path.Combine(broker.Root, "upgraded")).FullName;
        await File.WriteAllTextAsync($"{secrets}/rmtab", "amqp://rmtab:old@localhost/\n");

        string before = await WritableAsync();
        File.Delete($"{secrets}/rmtab");

        Assert.Matches(before, "executor.n1.0123");
        Assert.Equal("^$", await WritableAsync());
        Assert.False(File.Exists($"{secrets}/rmtab"));

        async Task<string> WritableAsync()
        {
            CommandEnd end = await CommandProcess.RunAsync(
                new Dictionary<string, string>(), "broker", "users", "--secrets", secrets, "--print");
            return $"{JsonNode.Parse(end.Output)?["permissions"]?.AsArray().Single(each => $"{each?["user"]}" == "rmtab")?["write"]}";
        }
    }

    /// <summary>It goes to the queue that a person named, and has no exchange of its own.</summary>
    private static bool IsAnswer(BusRoute route) => route.IsSent && route.Receivers.Contains(BusParty.Operator);

    [Theory]
    [InlineData("operator", "scheduler.v1")]
    [InlineData("observer", "scheduler.v1")]
    [InlineData("observer", "scheduler.responders.v1")]
    [InlineData("responder", "scheduler.v1")]
    [InlineData("operator", "observer.somebody")]
    [InlineData("executor.n1", "executor.n2.b.0123456789abcdef0123456789abcdef")]
    [InlineData("executor.n1", "scheduler.v1")]
    [InlineData("quorum", "scheduler.v1_error")]
    [InlineData("executor.n1", "quorum.v1")]
    [InlineData("executor.n1", "rmtab.n2.b")]
    [InlineData("executor.n1", "rmtab.n1.b")]
    [InlineData("executor.n1", "probe.publish")]
    [InlineData("executor.n1", "probe.n2.b.publish")]
    [InlineData("executor.n1", "probe.0123456789abcdef0123456789abcdef")]
    [InlineData("executor.n1", "MassTransit:Fault")]
    public async Task The_queue_of_another_is_neither_read_nor_made_nor_written(string user, string queue)
    {
        await using AmqpUser party = await AmqpUser.ConnectAsync(broker.AddressOf(user, VirtualHost));

        Assert.False(await party.MayAsync(channel => channel.BasicGetAsync(BrokerWithUsers.Prefix + queue, autoAck: true)));
        Assert.False(await party.MayAsync(channel => channel.QueueDeclareAsync(BrokerWithUsers.Prefix + queue, durable: false, exclusive: true, autoDelete: true)));
        Assert.False(await party.MayPublishAsync(BrokerWithUsers.Prefix + queue));
        // The exchange without a name leads to every queue; who answers needs it, for the queues that askers name.
        bool answers = PartyOf(user) is BusParty.Quorum or BusParty.Scheduler;
        Assert.Equal(answers, await party.MayAsync(async channel => await channel.BasicPublishAsync("", BrokerWithUsers.Prefix + queue, "{}"u8.ToArray())));
    }

    [Theory]
    [InlineData("operator")]
    [InlineData("observer")]
    public async Task A_person_has_queues_of_its_own_and_those_without_a_name(string user)
    {
        await using AmqpUser person = await AmqpUser.ConnectAsync(broker.AddressOf(user, VirtualHost));
        string exchange = $"{BrokerWithUsers.Prefix}{nameof(ServiceTransitioned)}";

        Assert.True(await person.MaySubscribeAsync(exchange, ""));
        Assert.True(await person.MayAsync(async channel =>
        {
            await channel.BasicConsumeAsync("amq.rabbitmq.reply-to", autoAck: true, new AsyncEventingBasicConsumer(channel));
        }));
        Assert.False(await person.MayAsync(channel => channel.ExchangeDeleteAsync(exchange)));
        Assert.False(await person.MaySubscribeAsync("amq.fanout", ""));
    }

    [Fact]
    public async Task Another_cluster_of_the_same_broker_is_out_of_reach()
    {
        await using AmqpUser scheduler = await AmqpUser.ConnectAsync(broker.AddressOf("scheduler", VirtualHost));

        Assert.False(await scheduler.MayAsync(channel => channel.QueueDeclareAsync("acmex.scheduler.v1")));
        Assert.False(await scheduler.MayAsync(channel => channel.QueueDeclareAsync("scheduler.v1")));
    }

    [Fact]
    public async Task A_password_is_replaced_when_that_is_asked_for_and_the_old_one_counts_no_more()
    {
        string before = broker.AddressOf("executor.n2.b", VirtualHost);
        string other = broker.AddressOf("quorum", VirtualHost);

        CommandEnd end = await broker.UsersAsync(VirtualHost, "--management", broker.Management, "--rotate", "executor.n2.b");

        Assert.True(end.Code == 0, end.Error);
        Assert.Contains("(rotated)", end.Output, StringComparison.Ordinal);
        Assert.NotEqual(before, broker.AddressOf("executor.n2.b", VirtualHost));
        Assert.Equal(other, broker.AddressOf("quorum", VirtualHost));
        await (await AmqpUser.ConnectAsync(broker.AddressOf("executor.n2.b", VirtualHost))).DisposeAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => AmqpUser.ConnectAsync(before));
    }

    [Fact]
    public async Task A_wrong_administrator_is_told_so()
    {
        CommandEnd end = await CommandProcess.RunAsync(
            new Dictionary<string, string> { ["QUORATE_MANAGEMENT_PASSWORD"] = "not-the-password" },
            "broker", "users", "--secrets", Path.Combine(broker.Root, "others"), "--management", broker.Management);

        Assert.Equal(1, end.Code);
        Assert.Contains("its password is wrong, or it has no tag 'administrator'", end.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("not-the-password", end.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Printed_definitions_hold_every_user_and_no_password()
    {
        CommandEnd end = await broker.UsersAsync("printed", "--print");

        Assert.Equal(0, end.Code);
        Assert.Contains("\"password_hash\"", end.Output, StringComparison.Ordinal);
        Assert.Equal(8, end.Output.Split("\"hashing_algorithm\"").Length - 1);
        Assert.All(Passwords(), password => Assert.DoesNotContain(password, end.Output + end.Error, StringComparison.Ordinal));
    }

    private static BusParty PartyOf(string user) => Enum.Parse<BusParty>(user.Split('.')[0], ignoreCase: true);

    private static BusParty[] PartiesOf(string user) =>
        PartyOf(user) == BusParty.Executor ? [BusParty.Executor, BusParty.Rmtab] : [PartyOf(user)];

    private string[] Passwords() => [.. Directory.GetFiles(broker.Secrets).Select(file => new Uri(File.ReadAllText(file).Trim()).UserInfo.Split(':')[1])];
}
