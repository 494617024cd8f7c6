using System.Net;
using Quorate.Client;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using static System.Net.HttpStatusCode;

namespace Quorate.Tests.Unit.Client;

public sealed class When_a_client_follows_the_cluster
{
    [Fact]
    public async Task A_stream_resumes_on_another_scheduler_after_the_last_whole_event()
    {
        using Schedulers schedulers = new((OK, Alive("1-1")), (OK, Event("1-2") + Event("1-3")[..^9]), null, null, (OK, Event("1-3")));
        using QuorateHttpClient client = schedulers.Connect();

        List<EventView> events = await client.FollowEventsAsync().Take(2).ToListAsync();

        Assert.Equal(["1-2", "1-3"], events.Select(received => received.Id));
        Assert.Equal(
            ["http://one/api/events?last=0", "http://two/api/events?last=0&after=1-1", "http://one/api/events?last=0&after=1-2"],
            schedulers.Requests.Select(sent => sent.Address).Take(3));
        Assert.EndsWith("after=1-2", schedulers.Requests[^1].Address, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_that_cannot_resume_ends_with_an_error()
    {
        using Schedulers schedulers = new((OK, Alive("1-1")), (OK, ""));
        using QuorateHttpClient client = schedulers.Connect();

        await Assert.ThrowsAsync<ClusterUnavailableException>(async () => await client.FollowEventsAsync().ToListAsync());
    }

    [Fact]
    public async Task An_unreadable_event_is_reported_and_not_requested_again()
    {
        using Schedulers schedulers = new((OK, Alive("1-1") + "data: {}\nid: 1-2\n\n"));
        using QuorateHttpClient client = schedulers.Connect();

        await Assert.ThrowsAsync<QuorateException>(async () => await client.FollowEventsAsync().ToListAsync());

        Assert.Single(schedulers.Requests);
    }

    [Fact]
    public async Task A_wait_for_health_outlasts_an_outage_and_checks_the_owner()
    {
        using Schedulers schedulers = new(Service("down", "n2"), (ServiceUnavailable, ""), Service("ok", "n1"), Service("ok", "n2"));
        using QuorateHttpClient client = schedulers.Connect();

        ServiceView service = await client.WaitForHealthAsync("web", node: "n2");

        Assert.Equal((ServiceHealth.Ok, new NodeName("n2")), (service.Health, service.Owner));
    }

    [Fact]
    public async Task A_wait_that_times_out_gives_the_reason()
    {
        using Schedulers schedulers = new(Service("unknown", "n1"));
        using QuorateHttpClient client = schedulers.Connect();

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => client.WaitForHealthAsync("web", timeout: TimeSpan.FromSeconds(5)));

        Assert.Equal("timed out after 5 s; service:web is unknown: because", timeout.Message);
    }

    [Fact]
    public async Task An_unknown_service_ends_the_wait_at_once()
    {
        using Schedulers schedulers = new((NotFound, """{"detail":"no service"}"""));
        using QuorateHttpClient client = schedulers.Connect();

        var rejection = await Assert.ThrowsAsync<RequestRejectedException>(() => client.WaitForHealthAsync("wbe"));

        Assert.Equal((true, "no service"), (rejection.IsNotFound, rejection.Reason));
    }

    private static string Alive(string id) => $"event: alive\ndata: \nid: {id}\n\n";

    private static string Event(string id) =>
        $$"""data: {"id":"{{id}}","at":"2026-01-01T00:00:00Z","kind":"message","text":"t"}""" + $"\nid: {id}\n\n";

    private static (HttpStatusCode, string) Service(string health, string owner) => (OK, $$"""
        {"name":"web","state":"started","owner":"{{owner}}","epoch":1,"flags":[],"restarts":0,"since":"2026-01-01T00:00:00Z","reason":"",
         "health":"{{health}}","healthReason":"because"}
        """);
}
