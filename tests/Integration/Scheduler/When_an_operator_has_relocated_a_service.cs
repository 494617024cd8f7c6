using System.Net;
using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>The domain prefers n1, and web runs on n2.</summary>
public sealed class When_an_operator_has_relocated_a_service() : A_scheduler(null)
{
    private const string Web = """<service name="web" domain="order"/>""";
    private const string Added = """<service name="added" domain="order"/>""";
    private const string HasRules = """SELECT COUNT(*) FROM scheduler_service WHERE document ->> 'placedBy' IS NOT NULL""";

    [Theory]
    [InlineData("order", "n2")]
    [InlineData("one", "n1")]
    public async Task It_ends_where_the_preview_of_an_edit_says(string domain, string node)
    {
        await RelocateAsync();
        string text = Configurations.Text(2, $"""<service name="web" domain="{domain}"/>""", Added);

        using HttpResponseMessage response = await Cluster.First.Http.PostAsJsonAsync("/api/config/preview", new { baseVersion = 1, text });
        ConfigurationPreview? preview = await response.Content.ReadFromJsonAsync<ConfigurationPreview>();
        await ApplyAsync(text);

        Assert.Equal(node, preview?.Simulation?.Services.Single(service => service.Name.Name == "web").Node?.Value);
        await Cluster.UntilAsync("web", ServiceState.Started, node);
    }

    [Fact]
    public async Task A_row_of_an_older_release_is_not_moved_by_a_later_edit()
    {
        await RelocateAsync();
        await Cluster.ExecuteAsync("UPDATE scheduler_service SET document = json_remove(document, '$.placedBy')");
        await Cluster.PassUntilAsync("a sweep records the rules", async () => await Cluster.ScalarAsync<long>(HasRules) == 1);

        await ApplyAsync(Configurations.Text(2, Web, Added));

        Assert.True(await Cluster.GetAsync("web") is { State: ServiceState.Started, Owner.Value: "n2" });
    }

    [Fact]
    public async Task A_node_that_is_only_configured_does_not_start_it_after_a_stop()
    {
        await RelocateAsync();
        await Cluster.PostAsync("web", "stop", wait: 20);

        Cluster.Configure("n4");
        await Cluster.PublishMembershipAsync();
        await Eventually.HoldsAsync("the membership is evaluated", async () =>
            await Cluster.ScalarAsync<long>("SELECT generation FROM scheduler_membership WHERE id = 2") == Cluster.Generation);

        Assert.Equal(ServiceState.Stopped, (await Cluster.GetAsync("web")).State);
    }

    private async Task RelocateAsync()
    {
        await StartAsync(Web);
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        await Cluster.PostAsync("web", "relocate", "n2");
        await Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    /// <summary>The added service starts in the evaluation that would also move web.</summary>
    private async Task ApplyAsync(string text)
    {
        Assert.Equal(HttpStatusCode.OK, (await Cluster.First.ApplyAsync(text)).Status);
        await Cluster.UntilAsync("added", ServiceState.Started);
    }
}
