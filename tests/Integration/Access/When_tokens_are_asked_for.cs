using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Scheduler.Service.Api;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Access;

/// <summary>Every way into the two programs that serve HTTP, tried with every token: a new endpoint is in here without anybody's doing.</summary>
[Trait("Level", "2")]
public sealed class When_tokens_are_asked_for(ApisUnderTokens apis) : IClassFixture<ApisUnderTokens>
{
    /// <summary>What everybody may ask: orchestrators and balancers come without a token.</summary>
    private static readonly string[] Open = ["/health/live", "/health/ready", "/alarm", "/api/services/nobody/health"];

    /// <summary>The weakest role for each route that needs a token. A new route fails the test until it is listed.</summary>
    private static readonly Dictionary<string, string> Rules = new (string Role, string Method, string Paths)[]
    {
        (ApiRole.Node, "GET", "/silence /ended /connections"),
        (ApiRole.Node, "POST", "/heartbeats /ended"),
        (ApiRole.Metrics, "GET", "/metrics"),
        (ApiRole.Observer, "GET", "/openapi/v1.json cluster status nodes nodes/*/readiness services services/* services/*/history "
            + "services/*/why services/*/resources services/*/logs findings doctor differences standbys operations operations/* preview "
            + "timeline whoami fencing roll roll/plan availability attributes config/history config/rollout agents messages events "
            + "queues arbiter"),
        (ApiRole.Observer, "POST", "simulate"),
        (ApiRole.Responder, "POST", "services/*/no-command nodes/*/drain nodes/*/undrain"),
        (ApiRole.Operator, "GET", "config queues/* tokens fence-agents alerts"),
        (ApiRole.Operator, "POST", "config config/apply config/preview nodes/*/fence nodes/*/acknowledge-fence maintenance/neither "
            + "lock/neither roll roll/resume roll/cancel arbiter/accept queues/replay queues/*/replay queues/*/drop tokens/*/add "
            + "tokens/*/expire tokens/*/revoke alerts/*/add alerts/*/test alerts/*/remove"),
        (ApiRole.Operator, "PUT", "nodes/*/attributes/*"),
        (ApiRole.Operator, "DELETE", "nodes/*/attributes/*"),
    }.SelectMany(rule => rule.Paths.Replace("*", "nobody", StringComparison.Ordinal).Split(' ')
        .Select(path => ($"{rule.Method} {(path[0] == '/' ? "" : "/api/")}{path}", rule.Role))).ToDictionary();

    public static TheoryData<string> Hosts => ["scheduler", "quorum"];

    [Theory]
    [MemberData(nameof(Hosts))]
    public async Task Whatever_is_not_open_asks_for_one(string host)
    {
        foreach ((string method, string path) in apis.WaysInto(host))
        {
            foreach (string? token in (string?[])[null, "nonsense", AccessToken.NewSecret()])
            {
                using HttpResponseMessage response = await apis.AskAsync(host, method, path, token);

                Assert.True(Open.Contains(path) != (response.StatusCode == HttpStatusCode.Unauthorized), $"{method} {path}: {response.StatusCode}");
            }
        }
        Assert.Contains(apis.WaysInto(host), way => way.Path == "/health/live");
    }

    [Theory]
    [MemberData(nameof(Hosts))]
    public async Task Each_role_may_do_what_it_is_for(string host)
    {
        foreach ((string method, string path) in apis.WaysInto(host).Where(way => !Open.Contains(way.Path)))
        {
            foreach (string role in ApiRole.All)
            {
                using HttpResponseMessage response = await apis.AskAsync(host, method, path, apis.TokenOf(role));

                Assert.NotEqual(HttpStatusCode.Unauthorized, response.StatusCode);
                Assert.True(Rules.TryGetValue($"{method} {path}", out string? needed), $"{method} {path} has no rule");
                Assert.True(
                    MayDo(host, role, needed) == (response.StatusCode != HttpStatusCode.Forbidden),
                    $"{role}: {method} {path}: {response.StatusCode}");
            }
        }
    }

    [Fact]
    public void There_are_as_many_ways_in_as_it_seems()
    {
        Assert.Contains(("POST", "/heartbeats"), apis.WaysInto("quorum"));
        Assert.Contains(("GET", "/openapi/v1.json"), apis.WaysInto("scheduler"));
        Assert.Contains(("POST", "/api/services/nobody/no-command"), apis.WaysInto("scheduler"));
        Assert.True(apis.WaysInto("scheduler").Count > 20);
    }

    [Fact]
    public async Task A_load_balancer_without_a_token_learns_only_the_health()
    {
        using HttpResponseMessage open = await apis.AskAsync("scheduler", "GET", "/api/services/web/health", null);
        using HttpResponseMessage known =
            await apis.AskAsync("scheduler", "GET", "/api/services/web/health", apis.TokenOf(ApiRole.Observer));

        Assert.Equal(HttpStatusCode.ServiceUnavailable, open.StatusCode);
        Assert.Matches("""^\{"isAvailable":false,"health":"\w+"}$""", await open.Content.ReadAsStringAsync());
        Assert.Contains("healthReason", await known.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    /// <summary>A body may be a configuration, with the passwords of fence devices.</summary>
    [Fact]
    public async Task An_observer_sees_that_a_message_is_parked_and_not_what_is_in_it()
    {
        await apis.ParkAsync("""{"text":"passwd=hunter2"}""");

        using HttpResponseMessage looked = await apis.AskAsync("scheduler", "GET", "/api/queues", apis.TokenOf(ApiRole.Observer));
        using HttpResponseMessage read = await apis.AskAsync("scheduler", "GET", "/api/queues", apis.TokenOf(ApiRole.Operator));

        string seen = await looked.Content.ReadAsStringAsync();
        Assert.Contains("ConfigurationPublished", seen, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", seen, StringComparison.Ordinal);
        Assert.Contains("hunter2", await read.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_is_refused_is_told_what_to_do()
    {
        (HttpStatusCode status, string detail) = await ProblemAsync("GET", "/api/cluster", null);
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("Authorization: Bearer TOKEN", detail, StringComparison.Ordinal);
        Assert.Contains("role observer", detail, StringComparison.Ordinal);

        (status, detail) = await ProblemAsync("GET", "/api/cluster", "nonsense");
        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("not known here", detail, StringComparison.Ordinal);

        (status, detail) = await ProblemAsync("POST", "/api/services/web/enable", apis.TokenOf(ApiRole.Observer));
        Assert.Equal(HttpStatusCode.Forbidden, status);
        Assert.Contains("takes a token of role responder; the one of observers-name has role observer", detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ApiRole.Machine, "/api/nodes/n1/fence")]
    [InlineData(ApiRole.Observer, "/api/nodes/n1/drain")]
    public async Task The_log_names_who_was_refused_a_command(string role, string path)
    {
        using HttpResponseMessage response = await apis.AskAsync("scheduler", "POST", path, apis.TokenOf(role));

        await Eventually.HoldsAsync("the refusal is logged", () => Task.FromResult(apis.Log.Lines.Any(
            line => line.Contains($"1534 POST {path} was not permitted to {role}s-name", StringComparison.Ordinal))));
    }

    [Fact]
    public async Task The_log_names_who_asked_for_something_and_never_a_token()
    {
        using HttpResponseMessage response = await apis.AskAsync("scheduler", "POST", "/api/services/web/no-such", apis.TokenOf(ApiRole.Operator));
        using HttpResponseMessage looked = await apis.AskAsync("scheduler", "GET", "/api/cluster", apis.TokenOf(ApiRole.Observer));
        using HttpResponseMessage unknown = await apis.AskAsync("scheduler", "GET", "/api/cluster", "a-token-that-nobody-knows");

        Assert.Contains(
            apis.Log.Lines,
            line => line.Contains("1533 POST /api/services/web/no-such requested by operators-name", StringComparison.Ordinal));
        Assert.All(apis.Secrets.Append("a-token-that-nobody-knows"), secret =>
            Assert.DoesNotContain(apis.Log.Lines, line => line.Contains(secret, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_command_line_shows_the_token_it_was_given()
    {
        string file = Path.Combine(apis.Root, "observers-token");
        await File.WriteAllTextAsync(file, $"{apis.TokenOf(ApiRole.Observer)}\n");

        CommandEnd bare = await QuorateAsync([], "status");
        CommandEnd wrong = await QuorateAsync([("QUORATE_TOKEN", "nonsense")], "status");
        CommandEnd typed = await QuorateAsync([("QUORATE_TOKEN", "nonsense")], "status", "--token-file", file);
        CommandEnd named = await QuorateAsync([("QUORATE_TOKEN_FILE", file)], "status");
        CommandEnd refused = await QuorateAsync([("QUORATE_TOKEN_FILE", file)], "enable", "web");
        CommandEnd absent = await QuorateAsync([("QUORATE_TOKEN_FILE", $"{file}-not")], "status");
        CommandEnd face = await QuorateAsync([], "clustat");

        Assert.Equal([1, 1, 0, 0, 1, 1, 1], (int[])[bare.Code, wrong.Code, typed.Code, named.Code, refused.Code, absent.Code, face.Code]);
        Assert.Contains("asks for a token and none was given: set QUORATE_TOKEN or QUORATE_TOKEN_FILE, or add --token-file FILE", bare.Error, StringComparison.Ordinal);
        Assert.Contains("rejected the token", wrong.Error, StringComparison.Ordinal);
        Assert.Contains("takes a token of role responder", refused.Error, StringComparison.Ordinal);
        Assert.Contains("observers-token-not cannot be read", absent.Error, StringComparison.Ordinal);
        Assert.Contains("asks for a token", face.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("nonsense", wrong.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_history_names_the_login_behind_sudo_as_reported()
    {
        (string, string) token = ("QUORATE_TOKEN", apis.TokenOf(ApiRole.Operator));
        await QuorateAsync([token, ("SUDO_USER", "jörg")], "token", "add", "by-sudo", "--role", "observer");
        await QuorateAsync([token, ("SUDO_USER", "x)\nby root")], "token", "add", "by-forger", "--role", "observer");

        using HttpResponseMessage listed = await apis.AskAsync("scheduler", "GET", "/api/operations", apis.TokenOf(ApiRole.Observer));
        OperationView[] operations = (await listed.Content.ReadFromJsonAsync<OperationView[]>())!;
        Assert.Equal(
            [("operators-name", null), ("operators-name", "jörg")],
            operations.Where(one => one.Reasons[0].Contains("by-", StringComparison.Ordinal))
                .Select(one => (one.Author, one.ReportedLogin)));
        Assert.Contains("by operators-name (reported: jörg)", (await QuorateAsync([token], "operations")).Output, StringComparison.Ordinal);
        Assert.Contains("by operators-name (reported: jörg)", (await QuorateAsync([token], "events")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reader_that_opens_every_stream_leaves_some_to_the_others()
    {
        List<HttpResponseMessage> streams = [];
        using HttpClient http = new() { BaseAddress = apis.AddressOf("scheduler") };
        foreach (string role in Enumerable.Repeat(ApiRole.Observer, ReaderLimits.StreamsMax + 1).Append(ApiRole.Responder))
        {
            using HttpRequestMessage request = new(HttpMethod.Get, "/api/events");
            request.Headers.Authorization = new("Bearer", apis.TokenOf(role));
            request.Headers.Accept.ParseAdd("text/event-stream");
            streams.Add(await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead));
        }

        using HttpResponseMessage query = await apis.AskAsync("scheduler", "GET", "/api/cluster", apis.TokenOf(ApiRole.Observer));
        streams.ForEach(stream => stream.Dispose());

        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.TooManyRequests, HttpStatusCode.OK, HttpStatusCode.OK],
            streams[^3..].Append(query).Select(response => response.StatusCode));
    }

    [Fact]
    public async Task An_expiry_never_extends_a_token()
    {
        DateTimeOffset? first = await EndAfterAsync("POST", "/brief/add?role=observer&seconds=3600");

        Assert.Equal(first, await EndAfterAsync("POST", "/brief/expire?seconds=7200"));
        Assert.Equal(first, await EndAfterAsync("GET", ""));
        await EndAfterAsync("POST", "/brief/expire?seconds=60");
        Assert.True(await EndAfterAsync("GET", "") < first);

        async Task<DateTimeOffset?> EndAfterAsync(string method, string path)
        {
            using HttpResponseMessage reply =
                await apis.AskAsync("scheduler", method, $"/api/tokens{path}", apis.TokenOf(ApiRole.Operator));
            return (await reply.Content.ReadFromJsonAsync<TokenView[]>())!.Single(token => token.Name == "brief").ExpiresAt;
        }
    }

    /// <summary>Quorum replicas do not read revocations.</summary>
    [Fact]
    public async Task No_token_that_can_be_revoked_has_access_to_a_quorum_replica()
    {
        string token = apis.TokenOf(ApiRole.Operator);

        using HttpResponseMessage revocation = await apis.AskAsync("scheduler", "POST", "/api/tokens/nodes-name/revoke", token);

        Assert.Contains("quorate rotate", await revocation.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        foreach ((string method, string path) in apis.WaysInto("quorum").Where(way => !Open.Contains(way.Path)))
        {
            using HttpResponseMessage response = await apis.AskAsync("quorum", method, path, token);
            Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        }
    }

    private static bool MayDo(string host, string role, string needed)
    {
        string[] ladder = [ApiRole.Metrics, ApiRole.Observer, ApiRole.Responder, ApiRole.Operator];
        // A machine reaches the routes of a responder, and each command then refuses it unless it drains its own node.
        role = role == ApiRole.Machine && host == "scheduler" ? ApiRole.Responder : role;
        return role == needed || (host == "scheduler" && needed != ApiRole.Node && ladder.IndexOf(role) > ladder.IndexOf(needed));
    }

    private Task<CommandEnd> QuorateAsync((string Name, string Value)[] environment, params string[] words)
    {
        Dictionary<string, string> all = new() { ["QUORATE_API"] = apis.AddressOf("scheduler").AbsoluteUri };
        foreach ((string name, string value) in environment)
        {
            all[name] = value;
        }
        return CommandProcess.RunAsync(all, words);
    }

    private async Task<(HttpStatusCode Status, string Detail)> ProblemAsync(string method, string path, string? token)
    {
        using HttpResponseMessage response = await apis.AskAsync("scheduler", method, path, token);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        using JsonDocument problem = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        return (response.StatusCode, problem.RootElement.GetProperty("detail").GetString() ?? "");
    }
}
