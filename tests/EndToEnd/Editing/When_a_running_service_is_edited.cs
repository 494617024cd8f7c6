using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Editing;

/// <summary>Mistaken and correct edits of running services. Each script records its starts and stops in a file of its service.</summary>
[Collection(ReusedLabCollection.Name)]
[Trait("Level", "2")]
public sealed class When_a_running_service_is_edited(When_a_running_service_is_edited.Story story)
    : IClassFixture<When_a_running_service_is_edited.Story>
{
    private Lab Lab => story.Lab;

    [Fact]
    public async Task A_mistyped_addition_is_refused_and_fails_alone_if_forced()
    {
        string[] add = ["resource", "add", "store", "script", "name=export", $"file={story.PathOf("exprot")}"];
        await UntilAsync("store", service => service.State == ServiceState.Started);

        ProcessRun refused = await Lab.QuorateAsync(add);
        (await Lab.QuorateAsync([.. add, "--force"])).MustSucceed();
        await UntilAsync("store", service => service.Flags.Contains("partial"));
        await AfterChecksAsync("store");
        ProcessRun why = await Lab.QuorateAsync("why", "store");
        (await Lab.QuorateAsync("resource", "set", "store", "export", $"file={story.PathOf("export")}")).MustSucceed();
        await UntilAsync("store", service => service.Flags.Count == 0 && Record("store").Contains("start export"));
        ProcessRun verified = (await Lab.QuorateAsync("resource", "set", "store", "export", "verify=true", "--json")).MustSucceed();
        int version = JsonSerializer.Deserialize<JsonElement>(verified.Output).GetProperty("version").GetInt32();
        await UntilAsync("store", service => service.Reason.EndsWith($"version {version}", StringComparison.Ordinal));

        Assert.Equal(1, refused.ExitCode);
        Assert.Matches("(?s)Q1090.*n1, n2, n3.*exprot does not exist.*--force", refused.Error);
        Assert.Matches(@"(?s)without\s+script:export.*convalesce", why.Output);
        Assert.Equal(["start store", "start export"], Record("store"));
    }

    [Fact]
    public async Task A_file_with_a_mistyped_change_is_refused()
    {
        await UntilAsync("wiki", service => service.State == ServiceState.Started);

        ProcessRun refused = await Lab.QuorateAsync("config", "apply", await EditAsync(story.PathOf("wiki"), story.PathOf("wkii")));

        Assert.Equal(1, refused.ExitCode);
        Assert.Matches(@"(?s)wkii\s+does\s+not\s+exist.*--force", refused.Error);
        Assert.Equal(["start wiki"], Record("wiki"));
    }

    [Fact]
    public async Task The_operations_are_those_of_the_preview()
    {
        await UntilAsync("books", service => service.State == ServiceState.Started);
        string file = await EditAsync(story.PathOf("ledger"), story.PathOf("ledger2"));

        ProcessRun diff = await Lab.QuorateAsync("config", "diff", file, "--json");
        (await Lab.QuorateAsync("config", "apply", file)).MustSucceed();
        await UntilAsync("books", service => service.Reason.Contains("by configuration version", StringComparison.Ordinal));

        using JsonDocument preview = JsonDocument.Parse(diff.Output);
        JsonElement books = preview.RootElement.GetProperty("services")[0];
        string[] previewed =
        [
            .. books.GetProperty("down").EnumerateArray().Concat(books.GetProperty("up").EnumerateArray()).Select(operation =>
                $"{operation.GetProperty("action")} {operation.GetProperty("resource").ToString().Split(':')[1]}"),
        ];
        Assert.Equal(["stop books", "stop ledger", "start ledger", "start books"], previewed);
        Assert.Equal(["start ledger", "start books", .. previewed], Record("books"));
    }

    private string[] Record(string service) => File.ReadAllLines(story.PathOf($"{service}.record"));

    private async Task<string> EditAsync(string old, string replacement)
    {
        using JsonDocument active = JsonDocument.Parse((await Lab.QuorateAsync("config", "show", "--json")).MustSucceed().Output);
        int version = active.RootElement.GetProperty("version").GetInt32();
        string text = active.RootElement.GetProperty("text").ToString().Replace(old, replacement, StringComparison.Ordinal)
            .Replace($"config_version=\"{version}\"", $"config_version=\"{version + 1}\"", StringComparison.Ordinal);
        await File.WriteAllTextAsync(story.PathOf("edited.conf"), text);
        return story.PathOf("edited.conf");
    }

    private Task AfterChecksAsync(string service)
    {
        int Checks() => File.Exists(story.PathOf($"{service}.checks")) ? File.ReadAllLines(story.PathOf($"{service}.checks")).Length : 0;
        int before = Checks();
        return Lab.WaitAsync($"{service} is checked twice", () => Task.FromResult(Checks() >= before + 2), LabStory.StepTimeout);
    }

    private Task UntilAsync(string name, Func<ServiceView, bool> condition) => Lab.WaitAsync(
        $"{name} reaches the expected state",
        async () => (await Lab.ClusterAsync())?.Services.Any(service => service.Name.Name == name && condition(service)) == true,
        LabStory.StepTimeout);

    public sealed class Story(ReusedLab reused) : IAsyncLifetime
    {
        private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-edits-");

        public Lab Lab { get; private set; } = null!; // Set by InitializeAsync.

        public string PathOf(string name) => Path.Combine(_directory.FullName, name);

        public async Task InitializeAsync()
        {
            Script("export");
            Script("ledger2");
            await File.WriteAllTextAsync(PathOf("cluster.conf"), $"""
                <cluster name="lab" config_version="1">
                  <clusternodes>
                    <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
                  </clusternodes>
                  <rm status_poll_interval="1">
                    <service name="store">{Script("store")}</service>
                    <service name="wiki">{Script("wiki")}</service>
                    <service name="books">{Script("ledger")}{Script("books")}</service>
                  </rm>
                </cluster>
                """);
            Lab = await reused.BorrowAsync(PathOf("cluster.conf"));
        }

        public async Task DisposeAsync()
        {
            await reused.ReturnAsync();
            _directory.Delete(recursive: true);
        }

        private string Script(string name)
        {
            File.WriteAllText(PathOf(name), $"""
                #!/bin/sh
                state={PathOf("$OCF_RESKEY_name")}.$(uname -n) service={PathOf("$OCF_RESKEY_service_name")}
                case $1 in
                  start) : >$state; echo "start $OCF_RESKEY_name" >>$service.record ;;
                  stop) [ ! -e $state ] || echo "stop $OCF_RESKEY_name" >>$service.record; rm -f $state ;;
                  status) [ -e $state ] || exit 3; echo >>$service.checks ;;
                esac
                """);
            File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
            return $"""<script name="{name}" file="{PathOf(name)}"><action name="status" depth="*" interval="1"/></script>""";
        }
    }
}
