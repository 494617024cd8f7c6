using System.Net;
using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Editing;

public sealed class When_an_edit_is_posted() : A_scheduler(null)
{
    private const string Web = "<service name='web' domain='order'><script name='x' file='/x'/></service>";

    [Fact]
    public async Task Of_concurrent_edits_one_is_applied_whatever_version_they_claim()
    {
        await StartAsync(Web);

        Reply[] replies = await Task.WhenAll(Enumerable.Range(1, 4).Select(number =>
            Cluster.First.ApplyJsonAsync(new { baseVersion = 1, text = Configurations.Text(number, $"<service name='s{number}'/>") })));
        Reply unchanged = await Cluster.First.ApplyJsonAsync(new { baseVersion = 2, (await Cluster.First.ConfigurationAsync()).Text });

        Assert.Equal([-6, -6, -6, 0], replies.Select(reply => reply.Code).Order());
        Assert.Equal(HttpStatusCode.OK, unchanged.Status);
        Assert.Equal([2, 1], (await Cluster.First.ConfigurationHistoryAsync()).Select(stored => stored.Version));
    }

    [Fact]
    public async Task A_preview_shows_stops_errors_and_conflicts_and_changes_nothing()
    {
        await StartAsync(Web);
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started);

        ConfigurationPreview removal = await PreviewAsync(1, Configurations.Text(1));
        ConfigurationPreview broken = await PreviewAsync(1, "<cluster>\n<rm></cluster>");

        Assert.Equal((2, null), (removal.Version, removal.Refusal));
        Assert.Contains(removal.Operations, operation => operation is { Action: "stop", Resource: "script:x" });
        Assert.Equal("stop", Assert.Single(removal.Simulation!.Services).Action);
        Assert.True(broken is { Refusal: not null, Findings: [{ Line: 2, Severity: "error" }] });
        Assert.True((await PreviewAsync(5, Configurations.Text(1))).IsConflict);
        Assert.True((await PreviewAsync(1, Configurations.Text(1, Web))).IsUnchanged);
        Assert.Equal(HttpStatusCode.BadRequest, (await Cluster.First.Http.PostAsJsonAsync("/api/config/preview", new { })).StatusCode);
        Assert.Single(await Cluster.First.ConfigurationHistoryAsync());
    }

    private async Task<ConfigurationPreview> PreviewAsync(int baseVersion, string text)
    {
        using HttpResponseMessage response = await Cluster.First.Http.PostAsJsonAsync("/api/config/preview", new { baseVersion, text });
        return (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ConfigurationPreview>())!;
    }
}
