using System.Text.Json.Nodes;
using Quorate.Machine.Core.Layout;
using Quorate.Tests.Unit.House;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_the_engines_are_configured
{
    private const string Release020 = """
        {"ttl": 20, "loop_wait": 2, "retry_timeout": 9, "synchronous_mode": true, "synchronous_mode_strict": true,
         "postgresql": {"use_pg_rewind": true,
                        "parameters": {"max_connections": 300, "wal_sender_timeout": "10s", "max_slot_wal_keep_size": "4GB"}}}
        """;

    private static readonly string[] Servers = ["alpha", "beta", "gamma"];
    private static readonly EngineSettings Short = new(TimeSpan.FromSeconds(3));
    private static readonly EngineSettings Long = new(TimeSpan.FromSeconds(9));

    /// <summary><c>QUORATE_REWRITE=1</c> writes the files again.</summary>
    [Fact]
    public void The_lab_and_the_Compose_files_have_the_settings_of_init()
    {
        foreach ((string name, string text) in Short.Files())
        {
            string path = Path.Combine(Repository.Root, "deploy/containers/engines", name);
            if (Environment.GetEnvironmentVariable("QUORATE_REWRITE") == "1")
            {
                File.WriteAllText(path, text);
            }

            Assert.Equal(text, File.ReadAllText(path));
        }
    }

    [Theory]
    [InlineData(200)]
    [InlineData(3000)]
    [InlineData(10_000)]
    [InlineData(600_000)]
    public void Patroni_accepts_the_timeouts_of_every_lease(int milliseconds)
    {
        JsonObject values = new EngineSettings(TimeSpan.FromMilliseconds(milliseconds)).Patroni();

        Assert.InRange((int?)values["retry_timeout"] ?? 0, 3, ((int?)values["ttl"] - (int?)values["loop_wait"]) / 2 ?? 0);
    }

    [Theory]
    [InlineData("", "", 10_000)]
    [InlineData("""<totem token="4000"/>""", "#Quorate__TtlMilliseconds=1", 4000)]
    [InlineData("""<totem token="4000"/>""", "A=b\nQuorate__TtlMilliseconds=\"6000\"\n", 6000)]
    [InlineData("<totem", "", 10_000)]
    public void The_lease_is_that_of_the_replicas(string totem, string environment, int milliseconds)
    {
        string configuration = $"""
            <cluster name="c" config_version="1">{totem}<clusternodes><clusternode name="a" nodeid="1"/></clusternodes><rm/></cluster>
            """;

        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), EngineSettings.LeaseOf(configuration, environment));
    }

    [Fact]
    public void A_new_cluster_needs_no_change() => Assert.Null(PatroniSettings.Changes(PatroniSettings.Initial(Short), Short, Servers));

    [Fact]
    public void An_upgraded_cluster_gets_the_settings_of_a_new_one()
    {
        JsonObject expected = PatroniSettings.Initial(Short);
        expected["synchronous_mode_strict"] = true;

        JsonObject upgraded = Follow(Parse(Release020), Short);

        Assert.True(JsonNode.DeepEquals(expected, upgraded), upgraded.ToJsonString());
    }

    [Fact]
    public void A_changed_lease_is_followed() =>
        Assert.True(JsonNode.DeepEquals(PatroniSettings.Initial(Long), Follow(PatroniSettings.Initial(Short), Long)));

    [Fact]
    public void An_operators_values_survive_the_upgrade_and_a_change_of_the_lease()
    {
        JsonObject edited = Merge(
            Parse(Release020),
            Parse("""{"master_start_timeout": 30, "slots": {"backup": {}}, "postgresql": {"parameters": {"wal_sender_timeout": "7s"}}}"""));

        JsonObject result = Follow(Merge(Follow(edited, Short), Parse("""{"synchronous_node_count": 1}""")), Long);

        Assert.Equal("7s", (string?)result["postgresql"]?["parameters"]?["wal_sender_timeout"]);
        Assert.Equal("300ms", (string?)result["postgresql"]?["parameters"]?["wal_retrieve_retry_interval"]);
        Assert.Equal(1, (int?)result["synchronous_node_count"]);
        Assert.Null(result["primary_start_timeout"]);
        Assert.Null(result["postgresql"]?["use_slots"]);
    }

    [Fact]
    public void The_retry_timeout_does_not_outgrow_an_operators_loop() =>
        Assert.Equal(5, (int?)Follow(Merge(PatroniSettings.Initial(Short), Parse("""{"loop_wait": 10}""")), Long)["retry_timeout"]);

    [Theory]
    [InlineData("2000ms", "8000ms")]
    [InlineData("3s", "3s")]
    public void Standbys_get_more_time_until_no_disk_is_slow(string usual, string longer)
    {
        JsonObject initial =
            Merge(PatroniSettings.Initial(Short), PatroniSettings.Nest(new() { [EngineSettings.StandbyTimeoutPath] = usual }));

        JsonObject first = Report(initial, "alpha", isSlow: true);
        JsonObject second = Follow(Report(Report(first, "beta", isSlow: true), "alpha", isSlow: false), Short);
        JsonObject none = Follow(Report(second, "beta", isSlow: false), Short);

        Assert.Equal((longer, longer, usual), (Timeout(first), Timeout(second), Timeout(none)));
    }

    [Fact]
    public void The_slow_disk_of_a_removed_server_does_not_count() =>
        Assert.Equal("2000ms", Timeout(Follow(Report(PatroniSettings.Initial(Short), "delta", isSlow: true), Short)));

    [Fact]
    public void A_disk_that_was_never_slow_causes_no_write() =>
        Assert.Null(PatroniSettings.ReportDisk(PatroniSettings.Initial(Short), Short, "alpha", isSlow: false));

    private static string? Timeout(JsonObject configuration) => (string?)configuration["postgresql"]?["parameters"]?["wal_sender_timeout"];

    private static JsonObject Report(JsonObject configuration, string server, bool isSlow)
    {
        JsonObject result = Merge(configuration, PatroniSettings.ReportDisk(configuration, Short, server, isSlow)!);
        Assert.Null(PatroniSettings.ReportDisk(result, Short, server, isSlow));
        return result;
    }

    private static JsonObject Parse(string text) => Assert.IsType<JsonObject>(JsonNode.Parse(text));

    private static JsonObject Follow(JsonObject configuration, EngineSettings settings)
    {
        JsonObject result = Merge(configuration, PatroniSettings.Changes(configuration, settings, Servers) ?? []);
        Assert.Null(PatroniSettings.Changes(result, settings, Servers));
        return result;
    }

    /// <summary>As Patroni applies a PATCH request.</summary>
    private static JsonObject Merge(JsonObject target, JsonObject patch)
    {
        JsonObject result = target.DeepClone().AsObject();
        foreach ((string key, JsonNode? value) in patch)
        {
            result[key] = result[key] is JsonObject inner && value is JsonObject changes ? Merge(inner, changes) : value?.DeepClone();
        }

        return result;
    }
}
