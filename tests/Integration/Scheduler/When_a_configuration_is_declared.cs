using System.Net;
using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>The options of an apply, and its limits.</summary>
public sealed class When_a_configuration_is_declared() : A_scheduler(null)
{
    private const string Web = """<service name="web" domain="order"/>""";
    private const string Idle = """<service name="idle" autostart="0"/>""";

    [Fact]
    public async Task With_an_automatic_version_the_content_decides()
    {
        await StartAsync(Web);

        Reply first = await PostAsync("autoVersion=true", Configurations.Text(1, Web, Idle));
        Reply same = await PostAsync("autoVersion", Configurations.Text(90, Web, "<!-- later -->", Idle.Replace('"', '\'')));
        Reply stale = await PostAsync("", Configurations.Text(1, Web, Idle));
        Reply back = await PostAsync("autoVersion=1", Configurations.Text(90, Web));

        Assert.Equal([(true, 2), (false, 2), (false, 2), (true, 3)], new[] { first, same, stale, back }.Select(Outcome));
        Assert.Equal([3, 2, 1], await VersionsAsync());
    }

    [Fact]
    public async Task A_dry_run_stores_nothing_and_leaves_its_request_id_unused()
    {
        await StartAsync(Web);

        Reply dry = await PostAsync("dryRun=true&requestId=a", Configurations.Text(2, Web, Idle));
        IEnumerable<int> between = await VersionsAsync();
        Reply real = await PostAsync("requestId=a", Configurations.Text(2, Web, Idle));

        Assert.Equal([(true, 2), (true, 2)], new[] { dry, real }.Select(Outcome));
        Assert.Equal([1], between);
        Assert.Equal([2, 1], await VersionsAsync());
    }

    [Theory]
    [InlineData("dryRun=perhaps", HttpStatusCode.BadRequest)]
    [InlineData("dry-run=true", HttpStatusCode.BadRequest)]
    [InlineData("if_version=7", HttpStatusCode.BadRequest)]
    [InlineData("dryRun=true&dryRun=false", HttpStatusCode.BadRequest)]
    [InlineData("ifVersion=", HttpStatusCode.BadRequest)]
    [InlineData("ifVersion=2", HttpStatusCode.Conflict)]
    [InlineData("ifVersion=2&dryRun=true", HttpStatusCode.Conflict)]
    [InlineData("strict=true", HttpStatusCode.Conflict)]
    public async Task An_invalid_option_or_an_unmet_condition_changes_nothing(string query, HttpStatusCode status)
    {
        await StartAsync(Web);

        Reply reply = await PostAsync(query, Configurations.Text(2, Web).Replace("restricted", "restriced", StringComparison.Ordinal));

        Assert.Equal(status, reply.Status);
        Assert.Equal([1], await VersionsAsync());
    }

    [Fact]
    public async Task The_bus_has_the_same_options()
    {
        await StartAsync(Web);
        ApplyConfiguration command = new() { RequestId = "", Text = Configurations.Text(1, Idle), AutoVersion = true, IfVersion = 1 };

        CommandAnswered dry = await SendAsync(command with { RequestId = "dry", DryRun = true });
        CommandAnswered real = await SendAsync(command with { RequestId = "real", Strict = true });
        CommandAnswered late = await SendAsync(command with { RequestId = "late" });

        Assert.All([dry, real], answer => Assert.Equal((true, 2, 1), (answer.Changed, answer.Version, answer.OldVersion)));
        Assert.Equal([true, null], [dry.DryRun, real.DryRun]);
        Assert.Equal((ResultCode.Again, false), (late.Result, late.Changed));
        Assert.Equal([2, 1], await VersionsAsync());
    }

    [Theory]
    [InlineData(ConfigurationLimits.TextLengthMax + 1, HttpStatusCode.BadRequest)]
    [InlineData(40_000_000, HttpStatusCode.RequestEntityTooLarge)]
    public async Task Every_route_has_one_size_limit_and_one_message(int length, HttpStatusCode status)
    {
        await StartAsync(Web);
        string text = new('x', length);

        Reply[] replies =
        [
            await PostAsync("", text),
            await Cluster.First.ApplyJsonAsync(new { text }),
            await Reply.ReadAsync(await Cluster.First.Http.PostAsJsonAsync("/api/config/preview", new { text, baseVersion = 1 })),
            await Reply.ReadAsync(await Cluster.First.Http.PostAsJsonAsync("/api/simulate", new { configuration = text })),
        ];

        Assert.All(replies, reply =>
            Assert.Equal((status, ConfigurationLimits.TooLarge), (reply.Status, reply.Body.GetProperty("detail").GetString())));
    }

    [Fact]
    public async Task A_stored_unusable_name_is_flagged_and_a_new_one_is_refused()
    {
        string stored = $"<service name='{new string('s', 300)}' autostart='0'/>";
        await StartAsync(stored);

        Reply added = await PostAsync("isForced=true", Configurations.Text(2, stored, "<service name='a&#9;b'/>"));
        Reply unrelated = await PostAsync("", Configurations.Text(2, stored, Idle));
        Reply command = await Cluster.PostAsync(new string('s', 300), "enable");
        ClusterView? cluster = await Cluster.First.Http.GetFromJsonAsync<ClusterView>("/api/cluster");

        Assert.Contains(added.Reasons, reason => reason.Contains("error Q1066", StringComparison.Ordinal));
        Assert.Equal((HttpStatusCode.Conflict, HttpStatusCode.OK, HttpStatusCode.Conflict),
            (added.Status, unrelated.Status, command.Status));
        Assert.Single(cluster?.Warnings ?? [], warning => warning.Kind == "unusable-name");
    }

    private static (bool, int) Outcome(Reply reply) =>
        (reply.Body.GetProperty("changed").GetBoolean(), reply.Body.GetProperty("version").GetInt32());

    private async Task<IEnumerable<int>> VersionsAsync() =>
        (await Cluster.First.ConfigurationHistoryAsync()).Select(view => view.Version);

    private async Task<Reply> PostAsync(string query, string text)
    {
        using StringContent body = new(text);
        return await Reply.ReadAsync(await Cluster.First.Http.PostAsync($"/api/config?{query}", body));
    }

    private async Task<CommandAnswered> SendAsync(ApplyConfiguration command)
    {
        Assert.True(await Cluster.First.Bus.TryPublishAsync(command));
        await Eventually.HoldsAsync("it is answered", () => Cluster.Answers.Any(answer => answer.RequestId == command.RequestId));
        return Cluster.Answers.First(answer => answer.RequestId == command.RequestId);
    }
}
