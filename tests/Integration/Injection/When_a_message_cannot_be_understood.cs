using Quorate.Contracts;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;
using RabbitMQ.Client;

namespace Quorate.Tests.Integration.Injection;

/// <summary>What comes in that is no command: raised under its number, answered with the reason, kept in the error queue. Source: #37 to #39.</summary>
[Trait("Level", "2")]
public sealed class When_a_message_cannot_be_understood(RealEngines servers) : An_outsider(servers), IClassFixture<RealEngines>
{
    private const string Envelope = "application/vnd.masstransit+json";
    private const string ErrorQueue = "scheduler.v1_error";

    [Fact, Trait("Message", "37")]
    public Task Nothing_that_can_be_read() => AreRefusedAsync(37, [
        ("", "application/json", "empty"),
        ("not JSON at all", "application/json", "not JSON"),
        ("""{"requestId": "r1", "serv""", "application/json", "cut short"),
        ("""{"requestId": "r1", "service": "web"} and more""", "application/json", "not JSON"),
        ("", Envelope, "empty"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:Disab""", Envelope, "cut short"),
        ("""{"requestId": "r1", "service": "web"}""", Envelope, "no envelope"),
    ]);

    [Fact, Trait("Message", "38")]
    public Task Another_version_of_the_contracts() => AreRefusedAsync(38, [
        ("""{"requestId": "r1", "service": "web", "contractVersion": 2}""", "application/json", "version 2"),
        ("""{"requestId": "r1", "service": "web", "contractVersion": "one"}""", "application/json", "version one"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V3:DisableService"], "message": {"requestId": "r1", "service": "web"}}""", Envelope, "version 3"),
    ]);

    [Fact, Trait("Message", "39")]
    public Task Something_is_missing_or_wrong() => AreRefusedAsync(39, [
        ("""{"requestId": "r1"}""", "application/json", "missing: service"),
        ("""{"service": "web"}""", "application/json", "missing: requestId"),
        ("{}", "application/json", "requestId"),
        ("""{"requestId": "r1", "service": "nosuch", "Service": "web"}""", "application/json", "there twice"),
        ("""{"requestId": "r1", "service": "nosuch", "service": "web"}""", "application/json", "there twice"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "nosuch", "SERVICE": "web"}}""", Envelope, "there twice"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "MESSAGETYPE": [], "message": {"requestId": "r1", "service": "web"}}""", Envelope, "there twice"),
        ("[]", "application/json", "not a JSON object"),
        ("null", "application/json", "not a JSON object"),
        ("""{"requestId": "r1", "service": ""}""", "application/json", "'service'"),
        ("""{"requestId": "r1", "service": 7}""", "application/json", "'service'"),
        ("""{"requestId": 7, "service": "web"}""", "application/json", "'requestId'"),
        ("""{"requestId": "r1", "service": "web", "expiresAt": "soon"}""", "application/json", "expected a timestamp"),
        ("""{"requestId": "r1", "service": "web", "expiresAt": "2030-01-31T12:00:00"}""", "application/json", "has no time zone"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1"}}""", Envelope, "missing: service"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:NoSuchThing"], "message": {"requestId": "r1"}}""", Envelope, "NoSuchThing"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:EnableService"], "message": {"requestId": "r1", "service": "web"}}""", Envelope, "exchange of its own type"),
        ("""{"messageType": ["urn:message:Elsewhere:DisableService"], "message": {"requestId": "r1", "service": "web"}}""", Envelope, "no message 'urn:message:Elsewhere:"),
        ("""{"messageType": [], "message": {"requestId": "r1", "service": "web"}}""", Envelope, "what type"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"}, "messageId": "q-1"}""", Envelope, "messageId"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"}, "requestId": "abc"}""", Envelope, "requestId"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"}, "correlationId": "c-1"}""", Envelope, "correlationId"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"}, "responseAddress": "my-answers"}""", Envelope, "responseAddress"),
        ("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"}, "faultAddress": "my-answers"}""", Envelope, "faultAddress"),
    ]);

    /// <summary>A name becomes a key in tables: PostgreSQL took none of thousands of characters, and its sender waited for ever.</summary>
    [Fact, Trait("Message", "39")]
    public Task A_name_that_is_longer_than_any() =>
        AreRefusedAsync(39, [($$"""{"requestId": "r1", "service": "{{new string('w', 256)}}"}""", "application/json", "'service' has 256 characters")]);

    /// <summary>Whoever waits for an answer looks for the id, however that was written.</summary>
    [Fact, Trait("Message", "39")]
    public async Task The_refusal_has_the_id_of_its_request()
    {
        await BeginAsync();

        OutsiderReply[] replies =
        [
            await AskAsync("\uFEFF{\"requestId\": \"r1\"}", "application/json"),
            await AskAsync("""{"\ud800": 1, "REQUESTID": "r1"}""", "application/json"),
            await AskAsync("""{"requestId": "r1", "message": {"requestId": "of something else"}}""", "application/json"),
            await AskAsync("""{"MessageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "Message": {"RequestId": "r1"}}""", Envelope),
        ];

        Assert.All(replies, reply => Assert.Equal(("r1", true), (reply.RequestId, reply.IsRefused)));
        await Cluster.UntilRaisedAsync(39);

        Task<OutsiderReply> AskAsync(string body, string contentType) =>
            Outside.AskAsync("DisableService", body, message => message.ContentType = contentType);
    }

    /// <summary>A client that is handed more than it takes ends its connection, and the next one gets the same: one body would take all schedulers off the bus.</summary>
    [Fact, Trait("Message", "39")]
    public async Task A_body_longer_than_the_client_takes_by_itself_is_refused_like_others_and_not_kept()
    {
        byte[] endless = new byte[ConnectionFactory.DefaultMaxInboundMessageBodySize + 1];
        Array.Fill(endless, (byte)' ');
        await BeginAsync();

        await Outside.PublishAsync("DisableService", endless);
        OutsiderReply reply = await Outside.NextAsync();

        Assert.Contains($"has {endless.Length} bytes", reply.Reason, StringComparison.Ordinal);
        await Cluster.UntilRaisedAsync(39);
        Assert.Equal("success", (await Outside.AskAsync("RestartService", """{"requestId": "r2", "service": "web"}""")).Result);
        Assert.Equal((0u, 0u), (await Outside.CountAsync(ErrorQueue), await Outside.CountAsync("scheduler.v1_skipped")));
    }

    /// <summary>An unused queue expires, and people delete them. The broker gave the message back, and it was read and answered a second time.</summary>
    [Fact, Trait("Message", "37")]
    public async Task One_whose_error_queue_is_gone_is_answered_once_and_kept()
    {
        await BeginAsync();
        await Outside.AskAsync("DisableService", "not JSON");
        await Eventually.HoldsAsync("the first is kept", async () => await Outside.CountAsync(ErrorQueue) == 1);
        await Outside.DeleteAsync(ErrorQueue);

        await Outside.AskAsync("DisableService", "not JSON either");
        await Eventually.HoldsAsync("the second is kept", async () => await Outside.CountAsync(ErrorQueue) == 1);

        Assert.Equal("success", (await Outside.AskAsync("RestartService", """{"requestId": "r2", "service": "web"}""")).Result);
        Assert.Equal(2, Cluster.First.Logs.Logged(37).Count);
        Assert.Empty(Cluster.Faults);
    }

    /// <summary>Who may publish where is decided by the exchange; the header must not lead around it.</summary>
    [Fact, Trait("Message", "39")]
    public async Task A_header_that_names_another_type_than_the_exchange()
    {
        await BeginAsync();

        OutsiderReply reply = await Outside.AskAsync("FreezeService", """{"requestId": "r1", "service": "web"}""", message =>
            message.Headers = new Dictionary<string, object?> { ["MT-MessageType"] = "urn:message:Quorate.Contracts.V1:DisableService" });

        Assert.Contains("exchange of its own type", reply.Reason, StringComparison.Ordinal);
        await Cluster.UntilRaisedAsync(39);
        Assert.Equal(ServiceState.Started, (await Cluster.GetAsync("web")).State);
    }

    /// <summary>A header may hold any type, and the transport fails over one that it cannot turn into a text.</summary>
    [Fact, Trait("Message", "39")]
    public async Task A_header_that_names_the_type_in_no_text()
    {
        await BeginAsync();

        OutsiderReply reply = await Outside.AskAsync("DisableService", """{"requestId": "r1", "service": "web"}""", message =>
            message.Headers = new Dictionary<string, object?> { ["MT-MessageType"] = new List<object?> { 1, 2 } });

        Assert.Contains("MT-MessageType is not a string", reply.Reason, StringComparison.Ordinal);
        await Cluster.UntilRaisedAsync(39);
    }

    /// <summary>Whoever writes an envelope by hand, with ids of his own, waits for the answer where the envelope says.</summary>
    [Fact, Trait("Message", "39")]
    public async Task An_envelope_with_free_form_ids_is_answered_to_its_own_address()
    {
        await BeginAsync();

        OutsiderReply reply = await Outside.AskAsync(
            "DisableService",
            $$"""
            {"requestId": "abc", "responseAddress": "{{Outside.Queue}}",
             "messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"} }
            """,
            message =>
            {
                message.ContentType = Envelope;
                message.ClearReplyTo();
            });

        Assert.Equal(("r1", true, "application/json"), (reply.RequestId, reply.IsRefused, reply.ContentType));
        await Cluster.UntilRaisedAsync(39);
    }

    /// <summary>Whoever listens to the answers, and named no queue, learns of a refusal there alone.</summary>
    [Theory]
    [InlineData("not JSON")]
    [InlineData("""{"requestId": "r1", "service": "web", "contractVersion": 2}""")]
    [InlineData("""{"requestId": "r1", "service": "web", "service": "db"}""")]
    public async Task Everybody_who_listens_hears_of_a_refused_command(string body)
    {
        await BeginAsync();

        await Outside.PublishAsync("DisableService", body, message => message.ClearReplyTo());

        await Eventually.HoldsAsync("it is published", () => Cluster.Answers.Any(answer => answer is { IsRefused: true, Operation: "" }));
    }

    /// <summary>Nor does an exchange of one's own: whoever may publish to one of ours could bind anything to it.</summary>
    [Theory, Trait("Message", "39")]
    [InlineData("""{"requestId": "r1", "service": "web"}""", "application/json")]
    [InlineData("""{"messageType": ["urn:message:Quorate.Contracts.V1:DisableService"], "message": {"requestId": "r1", "service": "web"}}""", Envelope)]
    public async Task An_exchange_that_is_not_ours_and_leads_to_one_of_ours(string body, string contentType)
    {
        await BeginAsync();
        await Outside.BindOwnAsync("observer.own", "GetService");

        OutsiderReply reply = await Outside.AskAsync("observer.own", body, message =>
        {
            message.ContentType = contentType;
            message.Headers = new Dictionary<string, object?> { ["MT-MessageType"] = "urn:message:Quorate.Contracts.V1:DisableService" };
        });

        Assert.Contains("exchange of its own type", reply.Reason, StringComparison.Ordinal);
        await Cluster.UntilRaisedAsync(39);
        Assert.Equal(ServiceState.Started, (await Cluster.GetAsync("web")).State);
    }

    /// <summary>One after the other, in one cluster.</summary>
    private async Task AreRefusedAsync(int number, (string Body, string ContentType, string Reason)[] messages)
    {
        await BeginAsync();

        for (int refused = 0; refused < messages.Length; refused++)
        {
            await IsRefusedAsync(number, messages[refused], before: refused);
            Cluster.Time.Advance(TimeSpan.FromSeconds(1)); // only so many are raised in one
        }

        Assert.Equal(ServiceState.Started, (await Cluster.GetAsync("web")).State);
        Assert.Equal("success", (await Outside.AskAsync("RestartService", """{"requestId": "r2", "service": "web"}""")).Result);
    }

    private async Task IsRefusedAsync(int number, (string Body, string ContentType, string Reason) message, int before)
    {
        OutsiderReply reply = await Outside.AskAsync("DisableService", message.Body, properties =>
        {
            properties.ContentType = message.ContentType;
            properties.CorrelationId = $"c-{before}";
        });

        Assert.True(reply.Reason.Contains(message.Reason, StringComparison.Ordinal), $"{message.Body}\nis refused with: {reply.Reason}");
        Assert.Equal(("invalid", true, $"c-{before}"), (reply.Result, reply.IsRefused, reply.CorrelationId));
        await Eventually.HoldsAsync($"#{number} is raised for {message.Body}", () => Cluster.Raised.Count(raised => raised.Number == number) == before + 1);
        Assert.Contains(message.Reason, Cluster.Raised.Last(raised => raised.Number == number).Text, StringComparison.Ordinal);
        Assert.Equal(before + 1, Cluster.First.Logs.Logged(number).Count);
        await Eventually.HoldsAsync("it is kept", async () => await Outside.CountAsync(ErrorQueue) == before + 1);
    }
}
