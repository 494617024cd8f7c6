using System.Text.Json.Nodes;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Joining;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_machines_run_different_releases
{
    /// <summary>Has every field that release 0.5.0 stores and sends.</summary>
    private const string Record = """
        {
          "revision": 7, "name": "x", "founding": 3, "authority": "ca", "firstAuthority": "first ca", "rotation": 1,
          "servers": ["a", "b"], "serversWanted": 3, "vacancies": ["b"], "plannedNodes": ["a", "b"],
          "members": [{
            "name": "a", "secret": "s", "sponsor": null, "changedServers": true, "changedLayout": true, "isReplacement": true,
            "restoredToken": "t", "term": 4, "otherSecret": "o", "rotated": 1
          }],
          "isPair": true, "witness": "w", "plannedWitness": "w", "isIpv6": true, "rideThroughSeconds": 20, "hasStandbyBrokers": true,
          "hasTransientHints": true, "startsRmtabOnDemand": true, "usesExistingDatabase": true, "postgresVersion": 15,
          "leaseMilliseconds": 3000, "broker": "amqps://mq", "brokerNodes": "mq2:5671", "rmtabPassword": "r",
          "secrets": { "authorityKey": "k", "seed": "s", "database": "d", "management": "m", "nextAuthorityKey": "n", "firstSeed": "f" },
          "forcedStart": { "term": 4, "founder": "a", "absent": ["b"] }
        }
        """;

    private static readonly ClusterRecord Cluster = MachineJson.Read<ClusterRecord>(Record)!;

    [Fact]
    public void A_record_of_the_previous_release_is_written_back_unchanged()
    {
        string written = MachineJson.Write(Cluster);

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Record), JsonNode.Parse(written)), written);
    }

    [Fact]
    public void The_previous_release_gets_the_flags_that_it_requires()
    {
        JsonNode request = JsonNode.Parse(MachineJson.Write(new SetupRequest(SetupRequest.Join, "b", "")))!;
        JsonNode response = JsonNode.Parse(MachineJson.Write(new SetupResponse()))!;

        Assert.All([request["knowsProxies"], response["canAdopt"], response["knowsPairs"]], flag => Assert.True((bool?)flag));
    }

    [Fact]
    public void Only_a_machine_of_the_previous_release_or_later_may_join()
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch;
        JoinToken token = JoinToken.Issue(Cluster.RequireSecrets(), "a", new string('f', 43), now.AddHours(1));
        SetupRequest Join(string flags) => MachineJson.Read<SetupRequest>(
            $$"""{ "action": "join", "node": "c", "secret": "{{new string('s', 32)}}", "token": "{{token}}", "kind": 0, {{flags}} }""")!;

        SetupServer.Authorize(Cluster, "a", Join("\"knowsProxies\": true, \"knowsFoundings\": true"), now);
        SetupException refusal =
            Assert.Throws<SetupException>(() => SetupServer.Authorize(Cluster, "a", Join("\"knowsProxies\": true"), now));

        Assert.Contains("install release 0.5.0", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_older_server_is_refused_with_the_release_to_install()
    {
        SetupResponse fetched = MachineJson.Read<SetupResponse>("""{ "revision": 7, "knowsPairs": true, "knowsProxies": true }""")!;

        SetupException refusal = Assert.Throws<SetupException>(() => fetched.RequireFacts("a"));

        Assert.Contains("install 0.5.0", refusal.Message, StringComparison.Ordinal);
    }
}
