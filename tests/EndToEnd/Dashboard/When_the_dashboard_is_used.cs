using System.Security;
using Microsoft.Playwright;
using Quorate.Contracts;
using Quorate.Tests.EndToEnd.Labs;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Dashboard;

/// <summary>Chromium against a lab. Each test leaves the cluster healthy.</summary>
[Collection(DashboardCollection.Name)]
[Trait("Level", "2")]
public sealed class When_the_dashboard_is_used(DashboardLab fixture, ITestOutputHelper output)
{
    private const string N1 = "[aria-label='Node n1']", N2 = "[aria-label='Node n2']", N3 = "[aria-label='Node n3']";

    private Lab Lab => fixture.Lab;

    [Fact]
    public async Task The_overview_is_searched_by_keyboard()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.ExpectAsync("#problems", "No problems");
        await tab.CheckLayoutAsync("overview");

        await tab.Page.Keyboard.TypeAsync("/sh");
        await tab.ExpectCountAsync("#services tbody tr", 1);
        foreach (string key in new[] { "Tab", "Tab", "Tab", "Enter" })
        {
            await tab.Page.Keyboard.PressAsync(key);
        }

        await tab.ExpectAsync("#resources", "shop-db");
        await tab.ExpectAsync("#availability", "%");
        await tab.CheckLayoutAsync("service");
        await tab.Page.GoBackAsync();
        await Assertions.Expect(tab.Page.GetByLabel("Search services")).ToHaveValueAsync("sh");
        await tab.Page.GetByLabel("Filter by state").SelectOptionAsync("disabled");
        await tab.FollowAsync("Clear the filter");
        await Assertions.Expect(tab.Page.GetByLabel("Search services")).ToBeEmptyAsync();
    }

    [Fact]
    public async Task A_takeover_appears_without_a_reload()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.ExpectAsync(N1, "web");

        await Lab.RunAsync("kill", "n1");

        await tab.ExpectCountAsync($"{N2} [title='service:web: ok']", 1);
        await Lab.WaitForServiceAsync("web", "n2", LabStory.StepTimeout);
        await tab.ExpectAsync("#problems", "n1");
        await tab.ExpectProblemsOfAsync((await Lab.QuorateAsync("doctor", "--json")).Output);
        await tab.CheckLayoutAsync("overview-takeover");
        await tab.FollowAsync("Timeline");
        await Lab.RunAsync("start", "n1");
        await Lab.WaitForServiceAsync("web", "n1", LabStory.StepTimeout);
        string failover = await tab.Page.GetByLabel("Failover of n1").First.InnerTextAsync();
        Assert.Matches(@"(?s)Detection 4\.4 s\s+Fencing \d.*Start \d.*web → n2", failover);
        await tab.ExpectCountAsync(".lane", 3);
        await tab.CheckLayoutAsync("timeline");
        Assert.Equal(1, tab.Loads);
    }

    [Fact]
    public async Task The_message_of_a_failing_script_is_one_click_away()
    {
        await using Tab tab = await fixture.SignInAsync();
        Assert.NotEqual(0, (await Lab.QuorateAsync("enable", "reports")).ExitCode);
        await tab.ExpectAsync("#problems", "down");
        await tab.CheckLayoutAsync("overview-failing");
        await tab.SaveAsync("readme", ColorScheme.Light, isFullPage: false);

        await tab.FollowAsync("reports", "#problems");

        await tab.ExpectAsync("#cause h2", "script:reportd");
        await tab.ExpectAsync("#cause pre", "bind: address already in use");
        await tab.ExpectAsync("#output", DashboardLab.Markup);
        await tab.CheckLayoutAsync("service-failing");
        await tab.CommandAsync("Disable", "Simulated outcome");
        await tab.FollowAsync("Messages");
        await tab.ExpectAsync("h1", "Messages");
        await tab.CheckLayoutAsync("messages");
        await tab.FollowAsync("#68");
        await tab.ExpectAsync(".facts", "Remedy");
        await tab.CheckLayoutAsync("message");
    }

    [Fact]
    public async Task A_relocation_is_previewed_before_anything_moves()
    {
        await using Tab tab = await fixture.SignInAsync();
        string? owner = await OwnerOfAsync("mail");
        string target = owner == "n3" ? "n2" : "n3";
        await tab.FollowAsync("mail");

        await tab.PressAsync("Relocate");
        await tab.Page.GetByLabel("Target node").SelectOptionAsync(target);
        await tab.ExpectAsync("dialog table", $"{owner} → {target}");
        await tab.CheckLayoutAsync("relocate");
        Assert.Equal(owner, await OwnerOfAsync("mail"));
        await tab.PressAsync("Relocate", "dialog");

        await Lab.WaitForServiceAsync("mail", target, LabStory.StepTimeout);
        await tab.ExpectAsync("main > header", $"on {target}");
        await tab.FollowAsync("Operations");
        await tab.ExpectAsync("#page-operations tbody tr", $"relocate mail {target} oncall succeeded");
        await tab.CheckLayoutAsync("operations");
        await tab.FollowAsync("relocate", "main");
        await tab.ExpectAsync("#operation", "Author oncall");
        await tab.CheckLayoutAsync("operation");
        await tab.FollowAsync(target, "#operation");
        await tab.ExpectAsync("#page-node #services", "mail");
        await tab.CheckLayoutAsync("node");
        await tab.PressAsync("Simulate failure");
        await tab.ExpectAsync("dialog table", $"{target} →");
    }

    [Fact]
    public async Task Node_and_cluster_commands_work_on_a_scheduler_without_tokens()
    {
        await using Tab tab = await fixture.OpenAsync("scheduler1");

        await tab.CommandAsync("Drain", "n1 → n2", N1);
        await Lab.WaitForServiceAsync("web", "n2", LabStory.StepTimeout);
        await tab.CommandAsync("Undrain", "n2 → n1", N1);
        await Lab.WaitForServiceAsync("web", "n1", LabStory.StepTimeout);
        await tab.CommandAsync("Start maintenance", "No service would");
        await tab.ExpectAsync("#problems", "maintenance");
        await tab.CommandAsync("End maintenance", "No service would");
        await tab.PressAsync("Fence", N1);

        await tab.ExpectAsync("dialog", "n1 has no fence device");
        await tab.ExpectCountAsync("#confirm:disabled", 1);
    }

    [Fact]
    public async Task An_observer_is_refused()
    {
        await using Tab tab = await fixture.SignInAsync("observer");
        await tab.FollowAsync("web");
        await tab.ExpectAsync("h1", "web");
        await tab.ExpectCountAsync("main button:enabled", 0);
        await tab.ExpectAsync("#obstacle", "has the role observer");

        // The API must refuse the command even if the button is enabled.
        await tab.Page.Locator("main button.danger").EvaluateAsync("button => { button.disabled = false; button.click(); }");
        await tab.PressAsync("Disable", "dialog");

        await tab.ExpectAsync("#result", "takes a token of role responder");
        Assert.Equal("n1", await OwnerOfAsync("web"));
        await tab.Page.Keyboard.PressAsync("Escape");
        await tab.FollowAsync("Configuration");
        await tab.ExpectAsync("main", "Observers cannot read");
        Assert.DoesNotContain(DashboardLab.Password, await tab.Page.ContentAsync(), StringComparison.Ordinal);
        await tab.CheckLayoutAsync("configuration-observer");
        await tab.PressAsync("Sign out");
        await tab.ExpectAsync("#sign-in:visible", "local storage");
        await tab.SignInAsync("mistyped");
        await tab.ExpectAsync("#sign-in", "not a valid");
        await tab.CheckLayoutAsync("sign-in");
    }

    [Fact]
    public async Task Names_with_markup_stay_text()
    {
        string[] names = [DashboardLab.Markup, "a/b%2F \"c\" #1?x=&+ü"];
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("Configuration");

        await tab.EditAsync("</rm>", $"{string.Concat(names.Select(name => $"<service name='{SecurityElement.Escape(name)}'/>"))}</rm>");
        await tab.ExpectAsync("#review table", DashboardLab.Markup);
        await tab.ApplyAsync();

        foreach (string name in names)
        {
            await tab.FollowAsync("Overview");
            await tab.FollowAsync(name, "#services");
            await tab.ExpectAsync("h1", name);
            await tab.CommandAsync("Restart", name);
        }
        await tab.FollowAsync("Timeline");
        await tab.ExpectAsync("#lanes", DashboardLab.Markup);
        await tab.ExpectCountAsync("img:not(.brand img)", 0);
        await tab.RollBackAsync();
    }

    [Fact]
    public async Task An_edit_is_validated_by_line_and_never_overwrites_another()
    {
        await using Tab tab = await fixture.SignInAsync();
        await using Tab other = await fixture.SignInAsync();
        await tab.FollowAsync("Configuration");
        await other.FollowAsync("Configuration");

        await tab.EditAsync("""<service name="dns"/>""", "<service name=dns/>");
        await tab.PressAsync("Line 20");
        await tab.CheckLayoutAsync("configuration-invalid");
        await tab.FollowAsync("Overview");
        await tab.ExpectAsync("h1", "Overview");
        await tab.FollowAsync("Configuration");
        await tab.EditAsync("<service name=dns/>", """<service name="ntp"/>""");
        await tab.ExpectAsync("#review tbody tr", "dns stop");
        await tab.CheckLayoutAsync("configuration");
        await other.EditAsync("</rm>", "<!-- a concurrent edit --></rm>");
        await other.ApplyAsync();
        await tab.Page.Locator("#apply").ClickAsync();

        await tab.ExpectAsync("#review output", "Refused");
        Assert.NotNull(await OwnerOfAsync("dns"));
        await tab.PressAsync("Validate and preview");
        await tab.ExpectAsync(".diff", "a concurrent edit");
        await tab.PressAsync("Continue with my text");
        await tab.ExpectAsync("#review tbody", "ntp start");
        await other.RollBackAsync();
    }

    [Fact]
    public async Task Stale_data_and_a_lost_connection_are_announced()
    {
        await using Tab tab = await fixture.SignInAsync();
        // Maintenance keeps the services running without quorum replicas.
        (await Lab.QuorateAsync("maintenance", "on")).MustSucceed();

        await Lab.RunAsync("freeze", "quorum1");
        await Lab.RunAsync("freeze", "quorum2");
        await tab.ExpectAsync("[role=alert]:visible", "Stale data");
        await tab.CheckLayoutAsync("stale");
        await Lab.RunAsync("thaw", "quorum1");
        await Lab.RunAsync("thaw", "quorum2");
        (await Lab.QuorateAsync("maintenance", "off")).MustSucceed();
        await tab.ExpectAsync(".live", "Live");
        await Lab.RunAsync("kill", "scheduler2");
        await tab.ExpectAsync("[role=alert]:visible", "Connection lost");
        await tab.CheckLayoutAsync("connection-lost");
        await Lab.RunAsync("start", "scheduler2");

        await tab.ExpectCountAsync("[role=alert]:visible", 0);
        Assert.Equal(1, tab.Loads);
    }

    [Fact]
    public async Task A_failed_fence_device_is_the_first_problem_and_the_node_is_confirmed_off()
    {
        await using Tab tab = await fixture.SignInAsync();
        await Lab.QuorateAsync("relocate", "files", "--node", "n3");
        await tab.ExpectAsync(N3, "files");
        Lab.Touch("pdu-is-broken");

        await Lab.RunAsync("kill", "n3");

        await tab.ExpectAsync("#problems li", "Fence device pdu did not fence n3");
        await tab.ExpectCountAsync($"{N3} [title='service:files: unknown']", 1);
        await tab.CheckLayoutAsync("overview-fencing");
        await tab.FollowAsync("quorate fence log n3");
        await tab.ExpectAsync("#fencing", "this device does not respond");
        await tab.CheckLayoutAsync("node-fencing");
        await tab.PressAsync("quorate fence ack n3", "#problems");
        await tab.ExpectAsync("dialog table", "n3 →");
        await tab.CheckLayoutAsync("confirm-off");
        await tab.AssertAndConfirmAsync("n3 is powered off");
        await tab.ExpectAsync("#services", "No service runs");
        File.Delete(Lab.FileCalled("pdu-is-broken"));
        await Lab.RunAsync("start", "n3");

        // The node takes no service until the last attempt of the fence has ended.
        await Lab.WaitAsync(
            "n3 is online and healthy",
            async () => (await Lab.ClusterAsync())?.Nodes.Single(node => node.Name.Value == "n3")
                is { State: NodeState.Online, Problems: [] },
            LabStory.StepTimeout);
    }

    [Fact]
    public async Task A_failed_stop_is_confirmed_with_the_advised_button()
    {
        await using Tab tab = await fixture.SignInAsync();
        (await Lab.QuorateAsync("enable", "backup", "--node", "n2")).MustSucceed();
        Assert.Equal(1, (await Lab.QuorateAsync("disable", "backup")).ExitCode);
        // The second one ends the repetitions of the stop.
        Assert.Equal(1, (await Lab.QuorateAsync("disable", "backup")).ExitCode);
        await tab.FollowAsync("backup", "#problems");
        await tab.ExpectAsync("#cause", "the tape drive is busy");
        await tab.CheckLayoutAsync("service-held");
        File.Delete(Lab.FileCalled("backup-runs"));

        await tab.Page.Locator("#cause p button", new() { HasText = "quorate disable backup --confirm-stopped n2" }).ClickAsync();
        await tab.AssertAndConfirmAsync("service:backup is active on n2");

        await tab.ExpectAsync("main > header .badge", "off");
        await tab.ExpectAsync("#operations tbody tr", "confirm-stopped backup n2");
    }

    [Fact]
    public async Task General_advice_asks_for_its_subject_or_opens_a_page()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.Page.EvaluateAsync("location.hash = '#/messages?number=2'");

        await tab.PressAsync("quorate disable SERVICE");
        await tab.ExpectCountAsync("#confirm:disabled", 1);
        await tab.Page.Locator("#subject").SelectOptionAsync("web");

        await tab.ExpectAsync("dialog table", "web stop");
        await tab.FollowAsync("n1", "dialog");
        await tab.ExpectAsync("h1", "n1");
        (string Page, string Text)[] pages =
        [
            ("doctor", "If n1 fails"), ("queues", "No message is parked"), ("database", "No quorum replica reports a loss"),
            ("agents?name=ip", "IPv4 or IPv6 address"), ("fencing", "Fencing attempts"),
        ];
        foreach ((string page, string text) in pages)
        {
            await tab.Page.EvaluateAsync("page => location.hash = `#/${page}`", page);
            await tab.ExpectAsync("main", text);
            await tab.CheckLayoutAsync(page.Split('?')[0]);
        }
    }

    [Fact]
    public async Task One_sign_in_and_one_sign_out_serve_all_tabs()
    {
        await using Tab first = await fixture.OpenAsync("scheduler2");
        await using Tab waiting = await first.OpenAnotherAsync();
        await waiting.ExpectAsync("#sign-in:visible", "API token");

        await first.SignInAsync(fixture.TokenOf("operator"));
        await waiting.ExpectAsync("h1:visible", "Overview");
        await using Tab later = await first.OpenAnotherAsync();
        await later.FollowAsync("Configuration");
        await later.EditAsync("</rm>", "<!-- not applied --></rm>");
        await waiting.PressAsync("Sign out");

        foreach (Tab tab in new[] { first, waiting, later })
        {
            await tab.ExpectAsync("#sign-in:visible", "API token");
            await tab.ExpectCountAsync("main", 0);
        }
        Assert.DoesNotContain(fixture.TokenOf("operator"), await first.Page.Context.StorageStateAsync(), StringComparison.Ordinal);
    }

    [LongFact]
    public async Task A_node_is_fenced_after_a_preview()
    {
        await using Tab tab = await fixture.SignInAsync();

        await tab.CommandAsync("Fence", "Simulated outcome", N3);

        await tab.FollowAsync("Timeline");
        await tab.ExpectAsync("[aria-label='Failover of n3']", "fenced by");
        await Lab.WaitForNodeAsync("n3", NodeState.Online, LabStory.StepTimeout);
    }

    [LongFact]
    public async Task An_empty_cluster_grows_to_a_thousand_services()
    {
        await using Tab tab = await fixture.SignInAsync();
        await tab.FollowAsync("Configuration");
        string text = await tab.Page.GetByLabel("cluster.conf").InputValueAsync();
        await tab.EditAsync(text[text.IndexOf("<rm>", StringComparison.Ordinal)..], "<rm></rm></cluster>");
        await tab.ApplyAsync();
        await tab.FollowAsync("Overview");
        await tab.ExpectAsync("#services", "No services yet");
        await tab.CheckLayoutAsync("empty");

        await tab.FollowAsync("Configuration");
        await tab.EditAsync("<rm>", $"<rm>{string.Concat(Enumerable.Range(0, 1000).Select(id => $"<service name='app-{id:000}'/>"))}");
        await tab.ApplyAsync();
        await UntilRunningAsync(1000);
        await tab.FollowAsync("Overview");
        await tab.Page.ReloadAsync();

        await tab.ExpectAsync("#services footer", "of 1,000 services");
        output.WriteLine($"The overview was shown within {await tab.Page.EvaluateAsync<double>("performance.now()"):0} ms.");
        await tab.CheckLayoutAsync("thousand");
        await tab.FollowAsync("Next");
        await tab.ExpectAsync("#services tbody tr", "app-050");
        await tab.Page.GetByLabel("Search services").FillAsync("999");
        await tab.ExpectAsync("#services tbody tr", "app-999");
        await tab.PressAsync("Drain", N1);
        await tab.ExpectAsync("dialog", "of 1,000 services");
        await tab.CheckLayoutAsync("thousand-drain");
        await tab.PressAsync("Close", "dialog");
        await tab.FollowAsync("Timeline");
        await tab.ExpectAsync("#lanes", "more");
        await tab.CheckLayoutAsync("thousand-timeline");
        await tab.RollBackAsync();
        await UntilRunningAsync(6);
    }

    private Task UntilRunningAsync(int count) => Lab.WaitAsync(
        $"exactly {count} services run",
        async () => (await Lab.ClusterAsync())?.Services.Where(service => service.State != ServiceState.Disabled).ToList() is { } enabled
            && enabled.Count == count && enabled.All(service => service.State == ServiceState.Started),
        TimeSpan.FromMinutes(3));

    private async Task<string?> OwnerOfAsync(string name) =>
        (await Lab.ClusterAsync())?.Services.Single(service => service.Name.Name == name).Owner?.Value;
}
