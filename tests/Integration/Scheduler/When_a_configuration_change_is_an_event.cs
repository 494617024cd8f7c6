using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_configuration_change_is_an_event() : A_scheduler(null)
{
    [Fact]
    public async Task It_shows_the_outcome_instead_of_the_last_warning()
    {
        await StartAsync("""<service name="web"/>""");

        await Cluster.First.ApplyJsonAsync(
            new { text = Configurations.Text(2, """<service name="web" typo="1"/>"""), requestId = "good", isForced = true });
        await Cluster.First.ApplyAsync("<cluster", "bad");
        List<EventView> events = await Cluster.First.Http.GetFromJsonAsync<List<EventView>>("/api/events", JsonSerializerOptions.Web) ?? [];

        Assert.Collection(
            events.Where(entry => entry.Kind == "operation"),
            entry => Assert.Equal("configuration applied: version 2 is active, replacing version 1 (request good)", entry.Text),
            entry => Assert.StartsWith("configuration rejected: the configuration has errors", entry.Text, StringComparison.Ordinal));
    }
}
