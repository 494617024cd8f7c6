using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts;

namespace Quorate.Tests.Integration.Scheduler;

public sealed class When_a_request_has_unused_fields() : A_scheduler(null)
{
    [Fact]
    public async Task Every_post_route_names_them()
    {
        await StartAsync("""<service name="n1"/>""");
        using JsonDocument description = JsonDocument.Parse(await Cluster.First.Http.GetStringAsync("/openapi/v1.json"));
        string[] routes = [.. description.RootElement.GetProperty("paths").EnumerateObject()
            .Where(path => path.Value.TryGetProperty("post", out _)).Select(path => path.Name)];

        Assert.NotEmpty(routes);
        foreach (string route in routes)
        {
            string path = string.Join('/', route.Split('/').Select(part =>
                part switch { "{name}" or "{id}" => "n1", "{state}" => "off", "{command}" => "freeze", _ => part }));
            Reply reply = await PostAsync($"{path}?nod=n2", new { colour = "red", contractVersion = 1 });

            Assert.Equal((route, "nod colour"), (route, Ignored(reply)));
        }
    }

    [Fact]
    public async Task A_node_in_the_query_is_the_target_where_the_command_takes_one()
    {
        await StartAsync("""<service name="web" domain="stay"/>""");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");

        Reply moved = await PostAsync("/api/services/web/relocate?node=n3&wait=30&requestId=mine", new { });
        Reply unknown = await PostAsync("/api/services/web/relocate?node=n9", new { });
        Reply twice = await PostAsync("/api/services/web/relocate?node=n1", new { node = "n2" });
        Reply frozen = await PostAsync("/api/services/web/freeze?node=n3", new { wait = 30, incarnation = "a1" });

        Assert.Equal((0, "n3", ""), (moved.Code, moved.Owner, Ignored(moved)));
        Assert.Equal(moved.Operation, (await Cluster.PostAsync("web", "relocate", "n3", "mine")).Operation);
        Assert.Equal((HttpStatusCode.Conflict, HttpStatusCode.BadRequest), (unknown.Status, twice.Status));
        Assert.Equal((HttpStatusCode.Accepted, "node wait incarnation"), (frozen.Status, Ignored(frozen)));
    }

    private static string Ignored(Reply reply) =>
        reply.Body.TryGetProperty("ignored", out JsonElement names) ? string.Join(' ', names.EnumerateArray()) : "";

    private async Task<Reply> PostAsync(string path, object body) =>
        await Reply.ReadAsync(await Cluster.First.Http.PostAsJsonAsync(path, body));
}
