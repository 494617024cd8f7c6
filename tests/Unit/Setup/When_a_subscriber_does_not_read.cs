using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Machine.Core.Brokers;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_a_subscriber_does_not_read
{
    private const string Rejecting = """["x-max-length","signedint",5],["x-overflow","longstr","reject-publish"]""";

    [Theory]
    [InlineData("observer.a", 5, 0, Rejecting, "warning")]
    [InlineData("amq.gen-a", 5, 1, Rejecting, "warning")]
    [InlineData("observer.a", 4, 0, Rejecting, null)]
    [InlineData("observer.a", 1, 1, """["x-max-length","long",1]""", null)]
    [InlineData("operator.a", 1, 0, """["x-max-length-bytes","long",2000]""", "warning")]
    [InlineData("operator.a", 10_000, 1, "", "warning")]
    [InlineData("responder.a", 10_000, 1, "", "warning")]
    [InlineData("operator.a", 1_000, 0, "", "note")]
    [InlineData("scheduler.v1", 10_000, 0, "", null)]
    public void A_full_or_abandoned_queue_is_reported(string name, int messages, int consumers, string arguments, string? severity)
    {
        SubscriberQueues queues = new([JsonNode.Parse($$"""
            {"name":"{{name}}","messages":{{messages}},"message_bytes":1000,"consumers":{{consumers}},"arguments":[{{arguments}}]}
            """)!]);

        Assert.Equal(severity, queues.Problems("alpha").SingleOrDefault()?.Severity);
    }

    [Theory]
    [InlineData("", "responder.a", true)]
    [InlineData("", "amq.gen-a", true)]
    [InlineData("", "host_program_bus_a", true)]
    [InlineData("", "scheduler.queries.v1", true)]
    [InlineData("", "scheduler.v1", false)]
    [InlineData("", "executor.observer.a", false)]
    [InlineData("acme.", "acme.operator.a", true)]
    [InlineData("acme.", "acme.scheduler.responders.v1", true)]
    [InlineData("acme.", "operator.a", false)]
    [InlineData("acme.", "amq.gen-a", false)]
    public void The_policy_bounds_the_queues_that_people_fill(string prefix, string queue, bool isBounded) =>
        Assert.Equal(isBounded, Regex.IsMatch(queue, $"{SubscriberQueues.Policy("/", prefix)["value"]?["pattern"]}"));

    [Fact]
    public void A_queue_that_does_not_run_has_no_counts() => Assert.Empty(
        new SubscriberQueues([JsonNode.Parse("""{"name":"observer.a","messages":"","consumers":"","arguments":[]}""")!]).Problems("alpha"));
}
