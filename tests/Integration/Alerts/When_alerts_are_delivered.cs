using System.Net.Http.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Service.Alerts;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Alerts;

/// <summary>Schedulers on the real servers and the real clock, which HTTP requests and scripts need.</summary>
public sealed class When_alerts_are_delivered(RealEngines servers) : IClassFixture<RealEngines>
{
    [Fact]
    public async Task Two_schedulers_deliver_each_alert_once_and_in_order()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await StartAsync(2, $"a:Url={receiver.Url.Insert("http://".Length, "u:p@")}");

        await FailOverAsync(cluster);
        await Eventually.HoldsAsync("the takeover", () => receiver.Received.Any(alert => alert is { Event: "started", Node.Value: "n2" }));

        Assert.Equal(
            ["online n1", "online n2", "online n3", "quorate ", "started n1", "lost n1", "fenced n1", "started n2"],
            receiver.Received.Where(alert => alert is { Incident: null, Event: not ("stopped" or "recovering") })
                .Select(alert => $"{alert.Event} {alert.Node}"));
        Assert.Distinct(receiver.Received.Select(alert => alert.Id));
        Assert.Equal("Basic dTpw", receiver.Authorization);
    }

    [Fact]
    public async Task An_invalid_target_stops_neither_the_scheduler_nor_another_target()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync();
        await using SchedulerCluster cluster = await StartAsync(1, $"a:Url={receiver.Url}", "absent:UrlFile=/nonexistent");

        await cluster.FormAsync();

        await Eventually.HoldsAsync("an alert", () => !receiver.Received.IsEmpty);
        Assert.Contains("target absent has invalid", await cluster.First.Http.GetStringAsync("/api/status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failure_is_retried_and_a_rejected_alert_is_dropped_with_a_warning()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync(200, 503, 400);
        await using SchedulerCluster cluster = await StartAsync(1, $"a:Url={receiver.Url}", "a:Kinds=node");

        await cluster.FormAsync();
        await UntilWarningAsync(cluster, "dropped in the last hour: HTTP status 400");
        await Eventually.HoldsAsync("the next alert", () => receiver.Received.Count >= 4);

        Assert.Equal(["n1", "n2", "n2", "n3"], receiver.Received.Take(4).Select(alert => $"{alert.Node}"));
    }

    [Fact]
    public async Task Another_scheduler_repeats_an_interrupted_delivery()
    {
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync(WebhookReceiver.Hang);
        string[] settings = [$"a:Url={receiver.Url}", "a:Kinds=cluster", "a:TimeoutSeconds=2"];
        await using SchedulerCluster cluster = await StartAsync(1, settings);
        await cluster.PublishMembershipAsync();
        await Eventually.HoldsAsync("the first attempt", () => !receiver.Received.IsEmpty);

        await cluster.RemoveReplicaAsync(cluster.First);
        await cluster.AddReplicaAsync(With(settings));
        await Eventually.HoldsAsync("the second attempt", () => receiver.Received.Count(alert => alert.Incident is null) == 2);

        Assert.Single(receiver.Received.Where(alert => alert.Incident is null).Distinct());
    }

    [Fact]
    public async Task Broken_targets_delay_neither_recovery_nor_a_working_script()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("quorate-alerts-");
        string works = Path.Combine(directory.FullName, "works"), hangs = Path.Combine(directory.FullName, "hangs");
        AgentFile.Write(works, "#!/bin/sh\n{ env; cat; } >\"$0.new\"; mv \"$0.new\" \"$0.$QUORATE_ALERT_EVENT\"\n");
        AgentFile.Write(hangs, "#!/bin/sh\nsleep 600\n");
        await using WebhookReceiver receiver = await WebhookReceiver.StartAsync(WebhookReceiver.Hang);
        await using SchedulerCluster cluster = await StartAsync(
            1, $"a:Url={receiver.Url}", "a:TimeoutSeconds=300", $"b:Script={works}", "b:Kinds=node", $"c:Script={works}.missing",
            $"d:Script={hangs}", "d:TimeoutSeconds=1", "d:RetrySeconds=0");

        await FailOverAsync(cluster);
        await Eventually.HoldsAsync("the script ran", () => File.Exists($"{works}.lost"));
        await UntilWarningAsync(cluster, "target c is failing: cannot run");
        await UntilWarningAsync(cluster, "target d were dropped in the last hour: timed out");

        string seen = await File.ReadAllTextAsync($"{works}.lost");
        directory.Delete(recursive: true);
        Assert.Single(receiver.Received, alert => alert.Incident is null);
        Assert.Matches("(?s)QUORATE_ALERT_NODE=n1\n.*\"event\":\"lost\"", seen);
        Assert.DoesNotContain("QUORATE_TEST", seen, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a:Url=secret", "http or https")]
    [InlineData("Url=secret", "NAME:Url")]
    [InlineData("a:Ulr=secret", "Ulr")]
    [InlineData("a:Script=notify", "absolute")]
    [InlineData("a:Script=/x a:Url=secret", "exactly one")]
    [InlineData("a:Script=/x a:Kinds=nodes", "kinds must")]
    [InlineData("a:Script=/x a:Severity=high", "severity must")]
    public void An_invalid_setting_is_reported_without_the_URL(string settings, string expected)
    {
        IConfigurationSection target = new ConfigurationBuilder().AddCommandLine(settings.Split(' ')).Build().GetChildren().Single();

        string message = Assert.Throws<SettingsException>(() => AlertTarget.Read(target)).Message;

        Assert.Contains(expected, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    private static Action<IServiceCollection> With(string[] settings) => services => services.AddSingleton(TimeProvider.System)
        .AddAlertTargets(new ConfigurationBuilder().AddCommandLine(
        [
            .. settings.Select(setting => $"{setting.Split(':')[0]}:Severity=info").Concat(settings).Select(one => $"Quorate:Alerts:{one}"),
        ]).Build());

    private async Task<SchedulerCluster> StartAsync(int replicas, params string[] settings)
    {
        SchedulerCluster cluster = await SchedulerCluster.StartAsync(
            servers, SchedulerCluster.Rm("<service name='web' domain='order'/>"), replicas, With(settings));
        await Eventually.HoldsAsync("the targets are registered", async () =>
            await cluster.ScalarAsync<int>("SELECT COUNT(*) FROM scheduler_alert")
                == settings.DistinctBy(setting => setting[0]).Sum(setting => AlertFeed.Of(setting[..1]).Length));
        return cluster;
    }

    private static async Task FailOverAsync(SchedulerCluster cluster)
    {
        await cluster.FormAsync();
        await cluster.UntilAsync("web", ServiceState.Started, "n1");
        await cluster.SetAsync("n1", NodeState.Lost);
        await Eventually.HoldsAsync("n1 is lost", async () => (await ViewAsync(cluster)).Nodes[0].State == NodeState.Lost);
        await cluster.SetAsync("n1", NodeState.Fenced);
        await cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    private static Task UntilWarningAsync(SchedulerCluster cluster, string text) => Eventually.HoldsAsync(text, async () =>
        ((await ViewAsync(cluster)).Warnings ?? []).Any(warning => warning.Text.Contains(text, StringComparison.Ordinal)));

    private static async Task<ClusterView> ViewAsync(SchedulerCluster cluster) =>
        (await cluster.First.Http.GetFromJsonAsync<ClusterView>("/api/cluster"))!;
}
