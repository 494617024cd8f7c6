using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Tests.Integration.Cli;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Editing;

[Trait("Level", "2")]
public sealed class When_the_command_line_edits() : A_scheduler(null)
{
    private const string Web = "<!-- keep --><service name='web' domain='order'/>";

    [Fact]
    public async Task A_service_is_built_and_rolled_back()
    {
        await StartAsync(Web);
        await Cluster.FormAsync();

        await ExpectAsync(0, "Applied version 2", "domain add rear --nodes n3,n2 ordered=1");
        await ExpectAsync(0, "service:shop would start on n3", "service add shop domain=rear --dry-run");
        await ExpectAsync(0, "Applied version 3", "service add shop domain=rear --if-version 2");
        await Cluster.UntilAsync("shop", ServiceState.Started, "n3");
        await ExpectAsync(0, "Applied version 4", "resource add --shared script name=s file=/s");
        await ExpectAsync(0, "start script:s", "resource add shop script ref=s");
        await FollowedAsync(5);
        await ExpectAsync(0, "stop script:s", "resource remove shop s");
        await FollowedAsync(6);
        await ExpectAsync(0, "start script:s", "config rollback");
        await ExpectAsync(0, "\"code\": 0", "config rollback 1 --json");

        Assert.Equal(Configurations.Text(8, Web), (await Cluster.First.ConfigurationAsync()).Text);
    }

    [Fact]
    public async Task A_new_lease_time_names_the_setting_that_overrides_it()
    {
        await StartAsync(Web);

        await ExpectAsync(0, "stays at 1000 ms", "config edit", editor: "sed -i 's|<clusternodes|<totem token=\"4000\"/>&|'");
    }

    [Fact]
    public async Task A_preview_omits_what_happens_without_the_edit()
    {
        await StartAsync(Web, "<service name='off' autostart='0'/>", "<service name='waiting' depend='service:off'/>");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        await Cluster.SetAsync("n1", NodeState.Lost);

        string printed = await ExpectAsync(0, "service:shop would start", "service add shop --dry-run");

        Assert.DoesNotMatch("service:(web|waiting)", printed);
    }

    [Fact]
    public async Task Every_preview_knows_that_a_service_is_frozen_or_disabled()
    {
        await StartAsync(Web, "<service name='off' autostart='0'/>");
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started);
        await Cluster.UntilAsync("off", ServiceState.Disabled);
        await ExpectAsync(0, "freeze", "freeze web");

        string[] printed =
        [
            await ExpectAsync(0, "service:web waits: frozen", "resource add web script name=a file=/a --dry-run"),
            await ExpectAsync(0, "service:web waits: frozen", "resource add web script name=a file=/a"),
            await ExpectAsync(0, "it is not running, so nothing stops or starts", "resource add off script name=b file=/b --dry-run"),
        ];

        Assert.All(printed, text => Assert.DoesNotContain("start script:", text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Mistakes_change_nothing_unless_forced()
    {
        await StartAsync(Web);

        await ExpectAsync(1, "\"recovery\"", "service set web recovry=relocate");
        await ExpectAsync(1, "Q1040", "resource add web script --force");
        await ExpectAsync(2, "NAME=VALUE", "resource add web ip 192.0.2.1");
        await ExpectAsync(1, "concurrent change", "service remove web --if-version 3");
        await ExpectAsync(1, "no earlier version", "config rollback");
        await ExpectAsync(0, "Applied version 2", "service set web recovry=relocate --force");
    }

    [Fact]
    public async Task The_API_refuses_what_a_command_refuses()
    {
        await StartAsync(Web);
        string text = Configurations.Text(2, Web, "<service name='shop' recovry='relocate'/>");

        using HttpResponseMessage refused = await Cluster.First.Http.PostAsJsonAsync("/api/config", new { text });
        using HttpResponseMessage forced = await Cluster.First.Http.PostAsJsonAsync("/api/config", new { text, isForced = true });

        Assert.Contains("new warnings", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal((false, true), (refused.IsSuccessStatusCode, forced.IsSuccessStatusCode));
        await ExpectAsync(0, "Applied version 3", "service add other");
    }

    [Fact]
    public async Task One_version_is_compared_and_reverted()
    {
        await StartAsync(Web);
        await ExpectAsync(0, "Applied version 2", "service add shop");
        await ExpectAsync(0, "Applied version 3", "service add mail");
        await ExpectAsync(0, "Applied version 4", "service set mail recovery=relocate");

        await ExpectAsync(0, "changed service mail (recovery)", "config history");
        await ExpectAsync(1, "service:shop", "config diff 1 2");
        await ExpectAsync(3, "no version 9", "config diff 1 9");
        await ExpectAsync(1, "a later version has changed <service> \"mail\"", "config revert 3");
        await ExpectAsync(0, "Applied version 5", "config revert 2");

        Assert.Matches("(?s)^(?!.*shop).*keep.*mail.*relocate", (await Cluster.First.ConfigurationAsync()).Text);
    }

    [Theory]
    [InlineData("n", 1)]
    [InlineData("y", 2)]
    public async Task A_terminal_is_asked_before_a_service_stops(string reply, int version)
    {
        await StartAsync(Web);
        await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, Configurations.Text(2, ""));

        CommandEnd end = await CommandProcess.RunProgramAsync(
            "sh", new() { ["QUORATE_API"] = $"{Cluster.First.Http.BaseAddress}" },
            "-c", $"echo {reply} | script -qec \"'{Programs.Client}' config apply {file}\" /dev/null");
        File.Delete(file);

        Assert.Contains("service:web on n1: stops", end.Output, StringComparison.Ordinal);
        Assert.Equal(version, (await Cluster.First.ConfigurationAsync()).Version);
    }

    [Fact]
    public async Task An_editor_session_is_refused_and_saved_if_another_edit_came_first()
    {
        await StartAsync(Web);
        string other = $"'{Programs.Client}' service add other";

        await ExpectAsync(0, "No change", "config edit", editor: "true");
        string refusal = await ExpectAsync(1, "concurrent change", "config edit", editor: $"{other}; sed -i s/keep/mine/");
        await ExpectAsync(0, "Applied version 3", "config edit", editor: "sed -i s/keep/kept/");

        FileInfo saved = new(refusal.Split("saved in ")[1].Trim());
        string text = await File.ReadAllTextAsync(saved.FullName);
        saved.Delete();
        saved.Directory!.Delete();
        Assert.Contains("<!-- mine -->", text, StringComparison.Ordinal);
        Assert.Matches("(?s)kept.*other", (await Cluster.First.ConfigurationAsync()).Text);
    }

    [Fact]
    public async Task A_terminal_is_offered_no_retry_after_a_concurrent_change()
    {
        await StartAsync(Web);
        string quorate = $"'{Programs.Client}'";
        DirectoryInfo saved = Directory.CreateTempSubdirectory("edit-");
        Dictionary<string, string> environment = new()
        {
            ["QUORATE_API"] = $"{Cluster.First.Http.BaseAddress}",
            ["VISUAL"] = $"{quorate} service add other; sed -i s/keep/mine/",
            ["TMPDIR"] = saved.FullName,
        };

        CommandEnd end = await CommandProcess.RunProgramAsync("script", environment, "-qec", $"{quorate} config edit", "/dev/null");
        saved.Delete(recursive: true);

        Assert.Equal(1, end.Code);
        Assert.Contains("concurrent change", end.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Edit again", end.Output, StringComparison.Ordinal);
    }

    private Task FollowedAsync(int version) => Eventually.HoldsAsync(
        $"shop runs by version {version}",
        async () => (await Cluster.GetAsync("shop")).Reason.EndsWith($"version {version}", StringComparison.Ordinal));

    private async Task<string> ExpectAsync(int code, string expected, string command, string editor = "false")
    {
        Dictionary<string, string> environment = new() { ["QUORATE_API"] = $"{Cluster.First.Http.BaseAddress}", ["VISUAL"] = editor };
        CommandEnd end = await CommandProcess.RunAsync(environment, command.Split(' '));
        string printed = end.Output + end.Error;
        Assert.True(end.Code == code && printed.Contains(expected, StringComparison.Ordinal), $"{command}: {end}");
        return printed;
    }
}
