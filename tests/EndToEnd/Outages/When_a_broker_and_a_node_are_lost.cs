using Quorate.Tests.EndToEnd.Labs;
using RabbitMQ.Client;

namespace Quorate.Tests.EndToEnd.Outages;

/// <summary>
/// One of three brokers is killed together with a node, a scheduler and a third-party subscriber that were connected to it. The brokers
/// deny the features that RabbitMQ 4.3 denies.
/// </summary>
[Collection(OutageCollection.Name)]
[Trait("Run", "long")]
[Trait("Story", "replicated/broker-loss")]
public sealed class When_a_broker_and_a_node_are_lost(When_a_broker_and_a_node_are_lost.Story story)
    : IClassFixture<When_a_broker_and_a_node_are_lost.Story>
{
    public sealed class Story : LabStory
    {
        public ProcessRun? Relocation { get; private set; }

        protected override int TtlMilliseconds => 6000;

        protected override IReadOnlyList<string> Options => ["--brokers", "3"];

        protected override IReadOnlyDictionary<string, string?>? Environment =>
            new Dictionary<string, string?>(Observer.OwnEngines) { ["QUORATE_RABBITMQ_DENY_DEPRECATED"] = "1" };

        protected override async Task HappenAsync()
        {
            using Observer observer = new(Lab);
            await Lab.WaitForServiceAsync("web", "n1", StepTimeout);
            ConnectionFactory factory = new() { Uri = new Uri(Lab.Bus), AutomaticRecoveryEnabled = false };
            await using IConnection subscriber = await factory.CreateConnectionAsync();
            await using IChannel channel = await subscriber.CreateChannelAsync();
            await channel.QueueBindAsync((await channel.QueueDeclareAsync()).QueueName, "ServiceTransitioned", "");
            Lab.BeginStory();

            await Lab.RunAsync("kill", "rabbitmq1");
            await Lab.RunAsync("kill", "n1");
            await Lab.RunAsync("kill", "scheduler2");

            await Lab.WaitForServiceAsync("web", "n2", StepTimeout);
            Relocation = await Lab.QuorateAsync("clusvcadm", "-r", "web", "-m", "n3");
            await observer.OutboxesAreEmptyAsync(StepTimeout);
        }
    }

    [Fact]
    public async Task The_service_is_taken_over_and_commands_work_while_the_broker_is_down()
    {
        Assert.NotNull(story.Relocation);
        story.Relocation.MustSucceed();
        Assert.Equal(["n2", "n3"], story.Lab.StartsOf("web").Select(start => start.Node).Take(2));
        await story.Lab.AssertNeverTwoOwnersAsync();
    }
}
