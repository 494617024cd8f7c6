using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Service.Brokers;
using Quorate.Machine.Service.Host;
using Quorate.Tests.Integration.Engines;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Access;

[Trait("Level", "2")]
[Collection(BrokerWithUsers.Collection)]
public sealed class When_the_broker_lists_its_subscribers(BrokerWithUsers broker)
{
    [Fact]
    public async Task A_full_queue_is_found_and_those_of_the_cluster_are_left_out()
    {
        string file = Path.Combine(broker.Root, "subscribers.json");
        await using IConnection connection = await new ConnectionFactory { Uri = broker.Address }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync(new(true, publisherConfirmationTrackingEnabled: true));
        Dictionary<string, object?> arguments = new() { ["x-max-length"] = 1, ["x-overflow"] = "reject-publish" };
        await channel.QueueDeclareAsync("observer.\"é\"", arguments: arguments);
        await channel.QueueDeclareAsync("observers", arguments: arguments);
        await channel.BasicPublishAsync("", "observer.\"é\"", new byte[1]);

        await ListAsync("subscribers", SubscriberWatch.Expression, file);

        JsonNode queue = Assert.Single(EngineApi.Items(JsonNode.Parse(await File.ReadAllTextAsync(file))));
        Assert.Contains("observer.\"é\" is full", Assert.Single(new SubscriberQueues([queue]).Problems("alpha")).Text);
    }

    [Fact]
    public async Task The_digest_of_its_definitions_ignores_exclusive_queues_and_follows_the_others()
    {
        string file = Path.Combine(broker.Root, "definitions");
        await using IConnection connection = await new ConnectionFactory { Uri = broker.Address }.CreateConnectionAsync();
        await using IChannel channel = await connection.CreateChannelAsync();
        string before = await ListAsync("definitions", DefinitionWatch.Digest, file);

        await channel.QueueDeclareAsync("probe.digest");
        string withProbe = await ListAsync("definitions", DefinitionWatch.Digest, file);
        await channel.QueueDeclareAsync("lasting", durable: true, exclusive: false, autoDelete: false);

        Assert.Matches("^[0-9]+$", before);
        Assert.Equal(before, withProbe);
        await Eventually.HoldsAsync("the digest changes", async () => await File.ReadAllTextAsync(file) != before);
        await channel.QueueDeleteAsync("lasting");
    }

    private async Task<string> ListAsync(string name, string expression, string file)
    {
        string writer = BrokerListing.Writer(name, expression, TimeSpan.FromMilliseconds(500), file);
        await SystemProgram.RunAsync([broker.Control, "eval", writer], default);
        return await File.ReadAllTextAsync(file);
    }
}
