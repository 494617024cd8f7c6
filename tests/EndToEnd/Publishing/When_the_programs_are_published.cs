using System.Net;
using System.Text.Json.Nodes;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Publishing;

/// <summary>Runs the output of <c>scripts/publish</c>, and compares the native client with the managed build.</summary>
[Trait("Level", "2")]
public sealed class When_the_programs_are_published : IDisposable
{
    private const string Heartbeat = """
        {"node":"c","incarnation":"one","sequence":1,"newestAnswer":0,"newestBusAnswer":0,"isUrgent":true,"startsOnExtension":true,
         "promise":{"stopDeadlineMilliseconds":500,"watchdogMilliseconds":0,"isSelfFencing":true}}
        """;

    private const string Briefing = """
        {"machine":"a","tick":{"session":"SESSION","position":{"era":1,"sequence":7,"generation":1},"ttl":"00:01:00","isTrusted":true,
         "leases":[{"node":"c","incarnation":"one","ttl":"00:01:00","stopTime":"00:00:05","isOpen":true}]}}
        """;

    private static readonly TimeSpan PublishTimeout = TimeSpan.FromMinutes(15);
    private static readonly string Managed = Path.Combine(Lab.Root, "clients/cli/managed/bin/Release/net11.0/quorate");

    // Their output does not change while the cluster is at rest.
    private static readonly string[] Repeatable =
    [
        "--help", "--version", "nonsense", "relocate --help", "relocate", "history web --last x", "broker --help", "clurmtabd -h",
        "validate CONF", "timing CONF --ttl 3000", "simulate CONF --down n1 --json", "config diff CONF CONF --json", "rg_test test CONF",
        "messages --json", "clustat -v", "history web", "history web --json", "history nothing", "operations --json",
        "events --service web --json", "config show --json", "config history", "simulate --down n1", "fence log",
    ];

    private static readonly string[] Changing =
    [
        "status", "status --json", "why web", "why web --json", "queues --json", "arbiter status --json", "clustat", "clustat -x",
    ];

    private readonly DirectoryInfo _programs = Directory.CreateTempSubdirectory("quorate-published-");

    private string Programs => Lab.Published ?? _programs.FullName;

    private string Native => Path.Combine(Programs, "quorate");

    private string Witness => Path.Combine(Programs, "quorate-witness");

    private Dictionary<string, string?> Variables => new() { [Lab.ProgramsVariable] = Programs };

    [Fact]
    public async Task They_run_a_cluster_and_the_native_client_prints_the_same()
    {
        await PublishAsync();
        await using Lab lab = await Lab.UpAsync(Variables);
        string link = File.CreateSymbolicLink(lab.FileCalled("clusvcadm"), Native).FullName;

        (await lab.ProgramAsync(Native, "relocate", "mail", "--node", "n3")).MustSucceed();
        await lab.RunAsync("crash", "n2");
        (await lab.ProgramAsync(link, "-e", "spare", "-m", "n2")).MustSucceed();

        await CompareAsync(lab);
        await lab.RunAsync("kill", "n3");
        await lab.WaitForServiceAsync("mail", "n1", LabStory.StepTimeout);
        await lab.AssertNeverTwoOwnersAsync();
    }

    [Fact]
    public async Task The_witness_votes_for_a_briefed_lease_and_remembers_the_position()
    {
        await PublishAsync();
        await using PublishedWitness witness = await PublishedWitness.StartAsync(Witness, _programs.FullName);

        JsonNode? greeting = BodyOf(await witness.AskAsync("/silence", "a", """{"machine":"a"}"""))["witness"];
        string briefing = Briefing.Replace("SESSION", (string?)greeting?["session"], StringComparison.Ordinal);
        BodyOf(await witness.AskAsync("/silence", "a", briefing));
        JsonNode vote = BodyOf(await witness.AskAsync("/heartbeats", "c", Heartbeat));
        int exitCode = await witness.StopAsync();
        await using PublishedWitness restarted = await PublishedWitness.StartAsync(Witness, _programs.FullName);
        JsonNode? report = BodyOf(await restarted.AskAsync("/silence", "a", """{"machine":"a"}"""))["witness"];

        Assert.Equal(("extended", 60_000, 0), ((string?)vote["verdict"], (int?)vote["ttlMilliseconds"], exitCode));
        Assert.Equal(((string?)vote["failsafeReplica"], 7), ((string?)report?["id"], (int?)report?["position"]?["sequence"]));
    }

    [Fact]
    public async Task The_witness_serves_each_route_only_to_its_callers()
    {
        await PublishAsync();
        await using PublishedWitness witness = await PublishedWitness.StartAsync(Witness, _programs.FullName);
        (string Route, string? Caller, string? Body, HttpStatusCode Status, string Text)[] cases =
        [
            ("/health/live", null, null, HttpStatusCode.OK, """{"status":"live"}"""),
            ("/health/ready", null, null, HttpStatusCode.OK, """{"status":"ready"}"""),
            ("/metrics", "prometheus", null, HttpStatusCode.OK, "\nquorate_messages_raised_total{"),
            ("/metrics", null, null, HttpStatusCode.Unauthorized, "\"status\":401"),
            ("/connections", "a", null, HttpStatusCode.OK, "[]"),
            ("/connections", "prometheus", null, HttpStatusCode.Forbidden, "\"status\":403"),
            ("/heartbeats", "stranger", Heartbeat, HttpStatusCode.Unauthorized, "\"status\":401"),
            ("/heartbeats", "a", Heartbeat, HttpStatusCode.Forbidden, "only its own heartbeats"),
            ("/heartbeats", "c", "{}", HttpStatusCode.BadRequest, "\"status\":400"),
            ("/silence", "c", """{"machine":"c"}""", HttpStatusCode.Forbidden, "only a server briefs"),
        ];

        foreach (var expected in cases)
        {
            (HttpStatusCode status, string body) = await witness.AskAsync(expected.Route, expected.Caller, expected.Body);
            Assert.Equal((expected.Route, expected.Caller, expected.Status), (expected.Route, expected.Caller, status));
            Assert.Contains(expected.Text, body, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_witness_refuses_the_settings_of_a_server()
    {
        await PublishAsync();

        ProcessRun run = await ProcessRun.RunAsync(Witness, ["--Quorate:IsWitness=false"], Variables, LabStory.StepTimeout);

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("needs Quorate:IsWitness=true", run.Error, StringComparison.Ordinal);
    }

    public void Dispose() => _programs.Delete(recursive: true);

    private static JsonNode BodyOf((HttpStatusCode Status, string Body) response)
    {
        Assert.True(response.Status == HttpStatusCode.OK, $"{response}");
        return Assert.IsType<JsonObject>(JsonNode.Parse(response.Body));
    }

    private async Task PublishAsync()
    {
        if (Lab.Published is null)
        {
            (await ProcessRun.RunAsync($"{Lab.Root}/scripts/publish", [Programs], Variables, PublishTimeout)).MustSucceed();
        }
    }

    private async Task CompareAsync(Lab lab)
    {
        foreach (string line in Repeatable)
        {
            string[] words = [.. line.Split(' ').Select(word => word == "CONF" ? lab.FileCalled("cluster.conf") : word)];
            ProcessRun expected = await lab.ProgramAsync(Managed, words);
            ProcessRun actual = await lab.ProgramAsync(Native, words);
            Assert.Equal((line, expected.ExitCode, expected.Output, expected.Error), (line, actual.ExitCode, actual.Output, actual.Error));
        }

        foreach (string line in Changing)
        {
            Assert.NotEmpty((await lab.ProgramAsync(Native, line.Split(' '))).MustSucceed().Output);
        }
    }
}
