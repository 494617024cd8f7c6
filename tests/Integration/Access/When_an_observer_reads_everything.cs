using System.Net;
using System.Net.Http.Json;
using Quorate.Hosting.Access;

namespace Quorate.Tests.Integration.Access;

[Trait("Level", "2")]
public sealed class When_an_observer_reads_everything(ApisUnderTokens apis) : IClassFixture<ApisUnderTokens>
{
    private const string Secret = "hunter2";

    private static readonly string[] Pages =
    [
        .. new[] { "overview", "service?name=web", "node?name=n1", "operations", "fencing", "add", "timeline", "messages", "configuration" }
            .Select(page => $"/dashboard/pages/{page}"),
    ];

    [Fact]
    public async Task No_route_or_page_shows_a_configured_secret()
    {
        using HttpClient http = new() { BaseAddress = apis.AddressOf("scheduler") };
        http.DefaultRequestHeaders.Authorization = new("Bearer", apis.TokenOf(ApiRole.Operator));
        foreach (int version in new[] { 2, 3 })
        {
            (await http.PostAsJsonAsync("/api/config", new { text = Configuration(version) })).Dispose();
            using HttpResponseMessage applied =
                await http.PostAsJsonAsync("/api/config", new { text = Configuration(version), isForced = true });
            Assert.True(applied.IsSuccessStatusCode, await applied.Content.ReadAsStringAsync());
        }
        Assert.Contains(Secret, await http.GetStringAsync(Pages[^1]), StringComparison.Ordinal);

        IEnumerable<string> routes = apis.WaysInto("scheduler").Where(way => way.Method == "GET")
            .Select(way => way.Path.Replace("nobody", "web", StringComparison.Ordinal));
        foreach (string path in routes.Concat(Pages))
        {
            using HttpResponseMessage response = await apis.AskAsync("scheduler", "GET", path, apis.TokenOf(ApiRole.Observer));

            string body = await response.Content.ReadAsStringAsync();
            Assert.False(body.Contains(Secret, StringComparison.Ordinal), $"{path}: {body}");
            Assert.True(response.IsSuccessStatusCode || !Pages.Contains(path), $"{path}: {body}");
        }
    }

    [Fact]
    public async Task The_dashboard_grants_no_access_of_its_own()
    {
        using HttpResponseMessage shell = await apis.AskAsync("scheduler", "GET", "/", token: null);
        using HttpResponseMessage review =
            await apis.AskAsync("scheduler", "POST", "/dashboard/previews/configuration", apis.TokenOf(ApiRole.Observer));

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Forbidden), (shell.StatusCode, review.StatusCode));
        Assert.Matches("^default-src 'none'(; [a-z-]+ '(self|none)')+$", shell.Headers.GetValues("Content-Security-Policy").Single());
        foreach (string page in Pages)
        {
            using HttpResponseMessage anonymous = await apis.AskAsync("scheduler", "GET", page, token: null);
            using HttpResponseMessage node = await apis.AskAsync("scheduler", "GET", page, apis.TokenOf(ApiRole.Node));
            Assert.Equal((HttpStatusCode.Unauthorized, HttpStatusCode.Forbidden), (anonymous.StatusCode, node.StatusCode));
        }
    }

    private static string Configuration(int version) => $"""
        <cluster name="test" config_version="{version}">
          <clusternodes>
            <clusternode name="n1" nodeid="1"><fence><method name="1"><device name="bmc"/></method></fence></clusternode>
          </clusternodes>
          <fencedevices><fencedevice name="bmc" agent="fence_dummy" passwd="{Secret}{version}"/></fencedevices>
          <rm>
            <resources>
              <netfs name="share" host="nas" export="/x" mountpoint="/x" fstype="cifs" options="user=a,password={Secret}{version}"/>
              <ocf agent="heartbeat:Dummy" name="app" url="amqp://app:{Secret}{version}@mq/" db_pass="{Secret}{version}"/>
            </resources>
            <service name="web" autostart="0" pasword="{Secret}">
              <ocf agent="heartbeat:Dummy" name="db" password="{Secret}{version}"/>
            </service>
          </rm>
        </cluster>
        """;
}
