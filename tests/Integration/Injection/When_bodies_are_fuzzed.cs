using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Injection;

/// <summary>
/// Bodies of every kind, by AMQP and by HTTP: no crash, every refusal has a reason, and the valid commands between them are carried out.
/// <c>./test --long</c> sends 10,000 by each way, <c>QUORATE_FUZZ=N</c> N, <c>QUORATE_FUZZ_SEED</c> other ones. Orders that the quorum service takes
/// are in <see cref="When_orders_are_fuzzed"/>.
/// </summary>
[Trait("Level", "2")]
public sealed class When_bodies_are_fuzzed(RealEngines servers) : A_scheduler(servers), IClassFixture<RealEngines>
{
    private const int BetweenValid = 20;
    private const int HttpAtATime = 8;
    private const int QuestionsAtATime = 16;
    private const int ValidWaitSeconds = 60;

    private static readonly string[] Commands =
    [
        "EnableService", "DisableService", "StopService", "RestartService", "RelocateService", "MigrateService", "FreezeService",
        "UnfreezeService", "ConvalesceService", "ConfirmServiceStopped", "UnparkService", "ApplyConfiguration",
    ];

    private static readonly string[] Questions = ["GetCluster", "GetService", "GetHistory"];

    private static readonly string[] Verbs =
        ["enable", "disable", "stop", "stop-hold", "restart", "relocate", "migrate", "freeze", "unfreeze", "convalesce", "unpark", "nosuch"];

    /// <summary>What takes a body and is about no service. Nobody carries out the orders among them: here is no quorum service, so the nodes are safe.</summary>
    private static readonly string[] Others =
    [
        "config", "simulate", "arbiter/accept", "maintenance/on", "maintenance/off", "maintenance/nosuch", "lock/on", "lock/off", "lock/nosuch",
        "nodes/n1/fence", "nodes/n1/acknowledge-fence", "nodes/n2/drain", "nodes/n2/undrain", "nodes/n2/nosuch", "nodes/n9/fence",
    ];

    /// <summary>What runs beside the seed's bodies: no mutant names it, so whatever is asked of it has to be done.</summary>
    private const string Untouched = "steady";

    [Fact]
    public async Task By_AMQP_each_gets_an_answer_and_no_valid_command_is_lost()
    {
        await BeginAsync();
        await using Outsider outsider = await ConnectAsync();
        Mutant mutant = new(Mutant.Seed);
        Volley volley = new(outsider, () => Cluster.First.Logs.From(LogLevel.Warning));

        for (int index = 0; index < Mutant.Bodies; index++)
        {
            string id = $"f{index}";
            await (index % BetweenValid == 0
                ? volley.SendValidAsync(id, Freezing(index), new { requestId = id, service = Untouched })
                : volley.SendAsync(id, mutant.One(Commands), mutant.One(Mutant.ContentTypes), mutant.Next(id)));
        }
        await volley.AnsweredAsync(PassAsync);

        Assert.Empty(volley.Wrong);
        Assert.Empty(Cluster.Faults);
        Assert.Equal(0, await Cluster.ScalarAsync<long>("SELECT COUNT(*) FROM scheduler_service WHERE parked IS NOT NULL"));
    }

    /// <summary>A few at a time: a question that waits is dropped after a while, and so is an answer that the broker does not take at once.</summary>
    [Fact]
    public async Task By_AMQP_each_question_gets_what_it_asks_for_or_a_reason()
    {
        await BeginAsync();
        await using Outsider outsider = await ConnectAsync();
        Mutant mutant = new(Mutant.Seed);
        Volley volley = new(outsider, () => Cluster.First.Logs.From(LogLevel.Warning));

        for (int index = 0; index < Mutant.Bodies; index++)
        {
            await volley.SendAsync($"q{index}", mutant.One(Questions), mutant.One(Mutant.ContentTypes), mutant.Next($"q{index}"));
            if (index % QuestionsAtATime == 0)
            {
                await volley.AnsweredAsync(PassAsync);
            }
        }
        await volley.AnsweredAsync(PassAsync);

        Assert.Empty(volley.Wrong);
        Assert.Empty(Cluster.Faults);
    }

    [Fact]
    public async Task By_HTTP_none_is_an_error_of_ours_and_each_refusal_has_a_reason()
    {
        await BeginAsync();
        ConcurrentBag<string> wrong = [];

        await Parallel.ForEachAsync(Enumerable.Range(0, Mutant.Bodies), new ParallelOptions { MaxDegreeOfParallelism = HttpAtATime }, async (index, ct) =>
        {
            if (index % BetweenValid == 0)
            {
                Reply valid = await Cluster.PostAsync(Untouched, index % (2 * BetweenValid) == 0 ? "freeze" : "unfreeze", requestId: $"h{index}", wait: ValidWaitSeconds);
                if (valid is not { Status: HttpStatusCode.OK, Code: 0 })
                {
                    wrong.Add($"seed {Mutant.Seed}, {index}: a valid command -> {valid}");
                }
                return;
            }
            using HttpRequestMessage request = RequestOf(new Mutant(Mutant.Seed + index), $"h{index}");
            using HttpResponseMessage response = await Cluster.First.Http.SendAsync(request, ct);
            string answer = await response.Content.ReadAsStringAsync(ct);
            bool isTaken = response.StatusCode is HttpStatusCode.Accepted or HttpStatusCode.OK;
            if ((int)response.StatusCode >= 500 || (!isTaken && !HasReason(answer)))
            {
                wrong.Add($"seed {Mutant.Seed}, {index}: {request.RequestUri} -> {(int)response.StatusCode} {answer}");
            }
        });

        Assert.Empty(wrong);
        Assert.Empty(Cluster.Faults);
        await Cluster.SettleAsync("service:web");
    }

    private async Task BeginAsync()
    {
        await StartAsync("""<service name="web" domain="order"/>""", """<service name="db" domain="order"/>""", $"""<service name="{Untouched}" domain="order"/>""");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", Quorate.Contracts.ServiceState.Started, "n1");
        await Cluster.UntilAsync(Untouched, Quorate.Contracts.ServiceState.Started);
    }

    private Task<Outsider> ConnectAsync() => Outsider.ConnectAsync(Cluster.Engines.Options.Bus, Cluster.Engines.Options.BusPrefix);

    private Task PassAsync()
    {
        Cluster.Time.Advance(TimeSpan.FromMilliseconds(100));
        return Task.CompletedTask;
    }

    /// <summary>Both can always be done, whatever else is under way.</summary>
    private static string Freezing(int index) => index % (2 * BetweenValid) == 0 ? "FreezeService" : "UnfreezeService";

    private static HttpRequestMessage RequestOf(Mutant mutant, string requestId)
    {
        bool isAboutService = !mutant.Once(3);
        string service = Uri.EscapeDataString(mutant.One(["web", "service:db", "nosuch", "a/b", "\u00e9"]));
        ByteArrayContent content = new(isAboutService ? mutant.Next(requestId) : mutant.NextOrder(requestId));
        content.Headers.TryAddWithoutValidation("Content-Type", mutant.One(Mutant.ContentTypes));
        string path = isAboutService ? $"services/{service}/{mutant.One(Verbs)}" : mutant.One(Others);
        return new HttpRequestMessage(HttpMethod.Post, $"/api/{path}") { Content = content };
    }

    private static bool HasReason(string answer)
    {
        try
        {
            JsonElement body = JsonSerializer.Deserialize<JsonElement>(answer);
            return (body.TryGetProperty("detail", out JsonElement detail) && detail.GetString() is { Length: > 0 })
                || (body.TryGetProperty("reasons", out JsonElement reasons) && reasons.GetArrayLength() > 0);
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
