using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Tests.Integration.Quorum;

/// <summary>The real clients and the real witness over HTTP. The test plays the server, and a witness that lies.</summary>
[Trait("Rule", "S20")]
public sealed class When_a_witness_is_asked : IAsyncLifetime
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private static readonly NodeHeartbeat Heartbeat = new()
    {
        Node = new("a"), Incarnation = new("one"), Sequence = 1, NewestAnswer = 0, NewestBusAnswer = 0,
        Promise = new() { StopDeadlineMilliseconds = 500, WatchdogMilliseconds = 0, IsSelfFencing = true },
    };

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-witness").FullName;
    private readonly List<WebApplication> _apps = [];
    private readonly ConcurrentBag<(string Replica, string Authorization)> _requests = [];

    [Fact]
    public async Task It_runs_without_database_and_configuration_and_votes_for_the_leases_of_its_briefing()
    {
        QuorateOptions options = Options(await PlayAsync("server", HeartbeatVerdict.Extended), await StartWitnessAsync());
        using HttpPeers peers = new(options, TimeProvider.System, NullLogger<HttpPeers>.Instance);
        using QuorumEndpoints node = new(options);
        using HttpClient http = new();

        HeartbeatAnswer[] before = await BeatAsync(node);
        WitnessReport? greeting = (await peers.AskAsync(1, new("a"), Timeout, default))?.Witness;
        Assert.NotNull(greeting);
        BriefedLease lease = new(Heartbeat.Node, Heartbeat.Incarnation, TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(5), IsOpen: true);
        BriefedTick tick = new(greeting.Session, new(1, 7, 1), lease.Ttl, [lease]) { IsTrusted = true };
        await peers.AskAsync(1, new("a") { Tick = tick with { Session = "of another process" } }, Timeout, default);
        HeartbeatAnswer[] outdated = await BeatAsync(node);
        await peers.AskAsync(1, new("a") { Tick = tick }, Timeout, default);
        HeartbeatAnswer[] after = await BeatAsync(node);

        Assert.All([before, outdated], answers => Assert.Equal("server", Assert.Single(answers).FailsafeReplica));
        Assert.Equal([("server", 3_000), (greeting.Id, 2_000)], after.Select(answer => (answer.FailsafeReplica, answer.TtlMilliseconds)));
        Assert.Contains("\"ready\"", await http.GetStringAsync($"{options.WitnessUrl}/health/ready"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("c", "c", false)]
    [InlineData("c", "a", false)]
    [InlineData("a", "a", true)]
    public async Task Only_a_server_briefs_it(string sender, string machine, bool isTaken)
    {
        string witness = await StartWitnessAsync();
        using ReplicaClient client = new(Options("http://127.0.0.1:1", witness, sender), PeerJson.Default);

        ReplicaResponse<PeerReport> response = await client.SendAsync<PeerReport>(new(witness), "/silence", new Briefing(machine), default);

        Assert.Equal((isTaken, !isTaken), (response.Body is not null, response.IsRefused));
    }

    [Fact]
    public async Task It_refuses_the_token_of_another_node_and_the_client_then_reads_its_file_again()
    {
        QuorateOptions options = Options(await PlayAsync("server", HeartbeatVerdict.Granted), await StartWitnessAsync(), sender: "c");
        using QuorumEndpoints node = new(options);
        IReadOnlyList<string> refused = await node.SendAsync(Heartbeat, Timeout, static _ => { }, default);
        await File.WriteAllTextAsync(options.WitnessTokenFile, "token-of-a");
        await BeatAsync(node);

        HeartbeatAnswer[] answers = await BeatAsync(node);

        Assert.Contains("403: Quorate:WitnessTokenFile", Assert.Single(refused), StringComparison.Ordinal);
        Assert.Equal(2, answers.DistinctBy(answer => answer.FailsafeReplica).Count(answer => answer.Verdict == HeartbeatVerdict.Granted));
    }

    [Theory]
    [InlineData(HeartbeatVerdict.Granted)]
    [InlineData(HeartbeatVerdict.Extended)]
    [InlineData(HeartbeatVerdict.Present)]
    [InlineData(HeartbeatVerdict.Refused)]
    public async Task A_node_takes_neither_a_verdict_nor_an_end_from_it_and_shows_it_only_its_own_token(HeartbeatVerdict verdict)
    {
        using QuorumEndpoints node = new(Options(await PlayAsync("server", verdict: null), await PlayAsync("witness", verdict)));
        List<EndedIncarnation> ends = [];

        HeartbeatAnswer[] answers = await BeatAsync(node);
        await node.AwaitEndAsync(new(new("b"), new("two")), Timeout, ends.AddRange, default);

        Assert.Equal((0, 0), (answers.Length, ends.Count));
        Assert.Equal([("server", "Bearer for-servers"), ("witness", "Bearer token-of-a")], _requests.Distinct().Order());
    }

    /// <summary>A witness of 0.5.0 reads the database, grants leases, and knows no briefing.</summary>
    [Fact]
    public async Task One_of_the_last_release_still_has_its_vote()
    {
        QuorateOptions options =
            Options(await PlayAsync("server", HeartbeatVerdict.Extended), await PlayAsync("witness", HeartbeatVerdict.Granted));
        using HttpPeers peers = new(options, TimeProvider.System, NullLogger<HttpPeers>.Instance);
        using QuorumEndpoints node = new(options);

        HeartbeatAnswer[] answers = await BeatAsync(node);

        Assert.Equal([answers[0], answers[0] with { FailsafeReplica = "witness" }], answers);
        Assert.Equal("witness", (await peers.AskAsync(1, new("a"), Timeout, default))?.Replica);
    }

    [Fact]
    public void It_has_one_seat_however_many_names_it_gives()
    {
        WitnessVotes votes = new();
        List<HeartbeatAnswer> answers = [];

        foreach (int beat in Enumerable.Range(0, 40))
        {
            WitnessVotes.Round round = votes.Begin(Heartbeat, answers.Add);
            round.TakeOfWitness(Answer($"w{beat}", HeartbeatVerdict.Extended));
            round.TakeOfServer(Answer("server", HeartbeatVerdict.Granted));
        }

        Assert.Equal(["server", "w0", "w32"], answers.Select(answer => answer.FailsafeReplica).Distinct());
    }

    [Theory]
    [InlineData("server other witness", false)]
    [InlineData("server witness", true)]
    public void It_votes_on_a_renewal_from_memory_only_if_the_servers_are_no_majority(string set, bool votes)
    {
        List<HeartbeatAnswer> answers = [];
        WitnessVotes.Round round = new WitnessVotes().Begin(Heartbeat with { FailsafeReplicas = set.Split(' ') }, answers.Add);

        round.TakeOfWitness(Answer("witness", HeartbeatVerdict.Extended));
        NodeHeartbeat? request = round.TakeOfServer(Answer("server", HeartbeatVerdict.Extended) with { IsRoutine = true });

        Assert.Null(request);
        Assert.Equal([("server", true), ("witness", votes)], answers.Select(each => (each.FailsafeReplica, each.TtlMilliseconds > 0)));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (WebApplication app in _apps)
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    private static HeartbeatAnswer Answer(string id, HeartbeatVerdict verdict) => new()
    {
        Node = Heartbeat.Node, Incarnation = Heartbeat.Incarnation, Sequence = Heartbeat.Sequence, Verdict = verdict,
        TtlMilliseconds = 3_000, Generation = 1, IsQuorate = true, FailsafeReplica = id, IsFenced = id == "witness",
    };

    private static async Task<HeartbeatAnswer[]> BeatAsync(QuorumEndpoints node)
    {
        ConcurrentQueue<HeartbeatAnswer> answers = new();
        await node.SendAsync(Heartbeat, Timeout, answers.Enqueue, default);
        return [.. answers.OrderBy(answer => answer.FailsafeReplica != "server")];
    }

    private QuorateOptions Options(string server, string witness, string sender = "a") => new()
    {
        QuorumUrls = $"{witness},{server}", WitnessUrl = witness,
        TokenFile = Write("token", "for-servers"), WitnessTokenFile = Write("witness-token", $"token-of-{sender}"),
    };

    private string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(_directory, name), text);
        return Path.Combine(_directory, name);
    }

    private Task<string> StartWitnessAsync()
    {
        string tokens = string.Join(
            '\n', "ac".Select(node => new AccessToken(ApiRole.Node, $"{node}", AccessToken.HashOf($"token-of-{node}")).Line));
        WebApplicationBuilder builder = ProgramBuilder.Web(
        [
            "--Quorate:IsWitness=true", "--Quorate:ConfigurationFile=/missing/cluster.conf", $"--Quorate:StateDirectory={_directory}",
            $"--Quorate:TokensFile={Write("tokens", tokens)}", "--Quorate:QuorumUrls=https://a:8081,https://b:8081",
            "--Quorate:Urls=http://127.0.0.1:0",
        ]);
        builder.Logging.ClearProviders();
        QuorumHost.Configure(builder);
        WebApplication app = builder.Build();
        QuorumHost.Map(app);
        return StartAsync(app);
    }

    /// <summary>A replica that gives one verdict, or has no response. As the witness, it also names every incarnation as ended.</summary>
    private Task<string> PlayAsync(string id, HeartbeatVerdict? verdict)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        WebApplication app = builder.Build();
        app.Use((HttpContext context, RequestDelegate next) =>
        {
            _requests.Add((id, $"{context.Request.Headers.Authorization}"));
            return next(context);
        });
        app.MapPost("/heartbeats", () => verdict is { } given ? Results.Ok(Answer(id, given)) : Results.StatusCode(503));
        app.MapPost(EndedIncarnation.Route, (EndedIncarnation wanted) => id == "witness" ? [wanted] : (EndedIncarnation[])[]);
        app.MapGet(HttpPeers.Route, () => new PeerReport(id, []));
        return StartAsync(app);
    }

    private async Task<string> StartAsync(WebApplication app)
    {
        _apps.Add(app);
        await app.StartAsync();
        return app.Urls.Single();
    }
}
