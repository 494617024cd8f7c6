using System.Text.Json.Nodes;
using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Service.Brokers;
using Quorate.Machine.Service.Host;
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

        await SystemProgram.RunAsync([broker.Control, "eval", SubscriberWatch.Lister(file)], default);

        JsonNode queue = Assert.Single(EngineApi.Items(JsonNode.Parse(await File.ReadAllTextAsync(file))));
        Assert.Contains("observer.\"é\" is full", Assert.Single(new SubscriberQueues([queue]).Problems("alpha")).Text);
    }
}
