using System.Net;
using Microsoft.Playwright;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Dashboard;

/// <summary>Each test leaves the cluster as it was.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Level", "2")]
public sealed class When_daily_work_is_done_in_the_dashboard(DashboardLab fixture)
{
    private Lab Lab => fixture.Lab;

    [Fact]
    public async Task A_service_is_added_from_agent_metadata_edited_and_removed()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("Add service");
        ILocator name = tab.Page.GetByLabel("name", new() { Exact = true }).First;
        await name.FillAsync("web");
        await tab.Page.GetByLabel("domain").SelectOptionAsync("front");
        await tab.AddResourceAsync("quorate:Witness", "wiki", Lab.FileCalled("witness"));
        await tab.ExpectAsync(".draft-resource", "Directory that all nodes share");
        await tab.Page.GetByLabel("Inside").SelectOptionAsync("quorate:Witness wiki");
        await tab.AddResourceAsync("quorate:Witness", "wiki-app", Lab.FileCalled("witness"));
        await name.PressAsync("Enter");
        await tab.ExpectAsync("#service-review", "already exists");
        await tab.FollowAsync("Overview");
        await tab.FollowAsync("Add service");
        await name.FillAsync("wiki");

        await name.PressAsync("Enter");
        await tab.ExpectAsync("#service-review tbody tr", "wiki start n1");
        await tab.CheckLayoutAsync("add-service");
        await tab.Page.Locator("#add-service").PressAsync("Enter");

        await tab.ExpectAsync("#resources tr:has(.indent + .indent)", "wiki-app");
        await Lab.WaitForServiceAsync("wiki", "n1", LabStory.StepTimeout);
        await tab.ExpectCountAsync("#scores li:has-text('never ran here')", 2);
        await Lab.WaitAsync(
            "wiki passes a check",
            async () => (await Lab.ClusterAsync())?.Services.Any(service => service is { Name.Name: "wiki", CheckResult: "passed" })
                == true,
            LabStory.StepTimeout);
        (await Lab.QuorateAsync("relocate", "wiki", "--node", "n2")).MustSucceed();
        await tab.ExpectCountAsync("#scores li:has-text('never ran here')", 1);

        await tab.FollowAsync("Edit");
        await tab.ExpectCountAsync(".draft-resource", 2);
        await tab.CheckLayoutAsync("edit-service");
        await tab.PressAsync("Remove", ".draft-resource .draft-resource");
        await tab.PressAsync("Preview");
        await tab.Page.Locator("#add-service").ClickAsync();
        await tab.ExpectCountAsync("#scores li:has-text('never ran here')", 2);
        await tab.ExpectCountAsync("#resources tr:has-text('wiki-app')", 0);

        await tab.FollowAsync("Remove");
        await tab.ExpectAsync("#service-review tbody tr", "wiki stop");
        await tab.Page.Locator("#add-service").ClickAsync();
        await tab.ExpectAsync("h1", "Overview");
        await tab.ExpectCountAsync("#services tr:has-text('wiki')", 0);
    }

    [Fact]
    public async Task The_readiness_of_each_node_is_shown()
    {
        (await Lab.QuorateAsync("resource", "set", "backup", "backupd", "verify=test $(uname -n) != n2")).MustSucceed();
        await using Tab tab = await fixture.SignInAsync();

        await tab.FollowAsync("Doctor");
        await tab.ExpectAsync("#standbys [data-service='service:backup'] [data-node=n2]", "failed");
        await tab.ExpectAsync("#standbys [data-service='service:backup'] [data-node=n3]", "ready");
        await tab.ExpectAsync("#standbys [data-service='service:web'] [data-node=n1]", "owner");
        await tab.CheckLayoutAsync("readiness");
        await tab.FollowAsync("backup", "#standbys");
        await tab.ExpectAsync("#standbys", "n2: its verify command exits with status 1");

        (await Lab.QuorateAsync("resource", "set", "backup", "backupd", "--unset", "verify")).MustSucceed();
        await tab.FollowAsync("Examine now");
        await tab.ExpectAsync("#standbys [data-service='service:backup'] [data-node=n2]", "ready");
        await tab.FollowAsync("Configuration");
        await tab.ExpectAsync("#versions", "changed service backup (");
    }

    [Fact]
    public async Task A_ban_moves_a_service_until_it_is_lifted_or_expires()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("web");
        await tab.PressAsync("Ban");
        await tab.Page.Locator("#target").SelectOptionAsync("n1");
        await tab.ExpectAsync("dialog table", "n1 → n2");
        await tab.Page.GetByLabel("Duration").SelectOptionAsync("2 hours");
        await tab.PressAsync("Ban", "dialog");
        await tab.ExpectAsync("#scores", "banned from n1 until");
        await Lab.WaitForServiceAsync("web", "n2", LabStory.StepTimeout);
        await tab.CheckLayoutAsync("banned");
        Assert.Contains("banned from n1 until", (await Lab.QuorateAsync("status")).Output, StringComparison.Ordinal);

        await tab.PressAsync("quorate unban web --node n1", "#scores");
        await tab.PressAsync("Unban", "dialog");
        await Lab.WaitForServiceAsync("web", "n1", LabStory.StepTimeout);
        ProcessRun brief = await Lab.QuorateAsync("ban", "web", "--node", "n1", "--for", "1s");
        Assert.Contains("n2", brief.MustSucceed().Output, StringComparison.Ordinal);
        await Lab.WaitForServiceAsync("web", "n1", LabStory.StepTimeout);
    }

    [Fact]
    public async Task One_resource_is_restarted()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("shop");

        await tab.CommandAsync("Restart resource", "ocf:shop-app", "#resources tr:has-text('shop-app')");

        await tab.ExpectAsync("main", "restarted ocf:shop-app on");
        Assert.Equal(1, (await Lab.QuorateAsync("restart", "shop", "--resource", "shop-ap")).ExitCode);
    }

    [Fact]
    public async Task A_fence_device_is_added_from_its_metadata_and_removed()
    {
        await using Tab tab = await fixture.SignInAsync();
        foreach (string link in new[] { "Configuration", "Fence devices", "Add device", "fence_lab" })
        {
            await tab.FollowAsync(link);
        }

        foreach ((string field, string value) in new[] { ("name", "spare"), ("nodes", "n3"), ("lab", Lab.FileCalled("")) })
        {
            await tab.Page.GetByLabel(field, new() { Exact = true }).FillAsync(value);
        }

        await tab.PressAsync("Preview");
        await tab.Page.Locator("#add-service").ClickAsync();
        await tab.ExpectAsync("#devices", "spare fence_lab n3");
        await tab.CheckLayoutAsync("devices");
        await tab.FollowAsync("Remove", "#devices tr:has-text('spare')");
        await tab.Page.Locator("#add-service").ClickAsync();
        await tab.ExpectCountAsync("#devices tbody tr", 1);
    }

    [Fact]
    public async Task An_alert_target_is_added_tested_and_removed()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("Configuration");
        await tab.FollowAsync("Alerts");
        await tab.Page.Locator("#alert-name").FillAsync("ops");
        await tab.Page.Locator("#alert-type").SelectOptionAsync("script");
        await tab.Page.Locator("#alert-destination").FillAsync("/bin/true");
        await tab.PressAsync("Add target");

        await tab.PressAsync("Test", "#alerts");
        await tab.ExpectAsync("body", "/bin/true exited with status 0");
        await tab.CheckLayoutAsync("alerts");
        await tab.PressAndAcceptAsync("Remove", "#alerts");
        await tab.ExpectCountAsync("#alerts tbody tr", 0);
    }

    [Fact]
    public async Task A_paused_roll_is_shown_and_cancelled()
    {
        await using Tab tab = await fixture.SignInAsync();
        ProcessRun roll = await Lab.QuorateAsync("roll", "--run", "echo '<b>'", "--force");
        Assert.Equal(1, roll.ExitCode);
        await tab.FollowAsync("Roll");

        await tab.ExpectAsync("#roll", "systemd does not run the node");
        await tab.ExpectAsync("#roll pre", "echo '<b>'");
        await tab.CheckLayoutAsync("roll");
        await tab.CommandAsync("Cancel roll", "Ends the roll");
        await tab.ExpectAsync("main header", "cancelled");
    }

    [Fact]
    public async Task A_token_works_until_any_scheduler_ends_it()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("Configuration");
        await tab.FollowAsync("Tokens");
        (string revoked, string expired) = (await AddAsync("grafana"), await AddAsync("guest"));
        await tab.CheckLayoutAsync("tokens");

        await tab.PressAndAcceptAsync("Expire", "#tokens tr:has-text('grafana')");
        await tab.ExpectCountAsync("#tokens tr:has-text('grafana'):has-text('no limit')", 0);
        Assert.Equal(HttpStatusCode.OK, await AskAsync(revoked, "status"));
        Assert.Equal(HttpStatusCode.Forbidden, await AskAsync(expired, "tokens"));
        await tab.PressAndAcceptAsync("Revoke", "#tokens tr:has-text('grafana')");
        await tab.ExpectAsync("#tokens tr:has-text('grafana')", "ended");
        (await Lab.QuorateAsync("token", "expire", "guest", "--in", "1s")).MustSucceed();

        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(revoked, "status"));
        Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(expired, "status"));

        async Task<string> AddAsync(string name)
        {
            await tab.Page.GetByLabel("Name").FillAsync(name);
            await tab.PressAsync("Add token");
            await tab.ExpectAsync("#token-secret", name);
            return (await tab.Page.Locator("#token-secret").InnerTextAsync()).Split(' ')[^1];
        }
    }

    [Fact]
    public async Task The_API_refuses_a_limit_that_it_would_ignore()
    {
        string token = fixture.TokenOf("operator");

        foreach (string route in (string[])["tokens/h/add?role=observer&for=1h", "services/web/restart?resource=a"])
        {
            Assert.Equal(HttpStatusCode.BadRequest, await AskAsync(token, route, HttpMethod.Post));
        }
    }

    private async Task<HttpStatusCode> AskAsync(string token, string route, HttpMethod? method = null)
    {
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        using HttpRequestMessage request = new(method ?? HttpMethod.Get, $"{Lab.AddressOf("scheduler2")}/api/{route}");
        using HttpResponseMessage response = await client.SendAsync(request);
        return response.StatusCode;
    }
}
