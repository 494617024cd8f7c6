using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Adoption;

/// <summary>A script or a guest runs on a node while the file <c>NAME.NODE</c> exists. Every start and stop is logged.</summary>
[Trait("Level", "2")]
public sealed class When_services_run_before_the_cluster_starts_them(When_services_run_before_the_cluster_starts_them.Story story)
    : IClassFixture<When_services_run_before_the_cluster_starts_them.Story>
{
    [Fact]
    public void Nodes_that_join_with_adopt_keep_their_services()
    {
        Assert.Contains("may run outside cluster control on n3", story.ReasonBeforeLastJoin, StringComparison.Ordinal);
        Assert.Equal(["n2"], story.NodesOf("web"));
        Assert.Equal(["n3"], story.NodesOf("db"));
        Assert.Empty(story.ActionsOf("web").Concat(story.ActionsOf("db")));
    }

    [Fact]
    public async Task An_added_guest_is_adopted_where_it_runs()
    {
        story.Run("legacy", "n3");

        await story.AddGuestAsync("legacy");

        await story.StartedAsync("legacy", "n3");
        Assert.Equal(["n3"], story.NodesOf("legacy"));
        Assert.Empty(story.ActionsOf("legacy"));
    }

    [Fact]
    public async Task A_guest_that_was_migrated_by_hand_is_adopted_whether_or_not_it_was_frozen()
    {
        File.Move(story.PathOf("moved.n1"), story.PathOf("moved.n2"));
        await story.StartedAsync("moved", "n2");

        (await story.Lab.QuorateAsync("freeze", "vm:moved")).MustSucceed();
        File.Move(story.PathOf("moved.n2"), story.PathOf("moved.n3"));
        await story.Lab.WaitAsync(
            "a check of the frozen guest fails",
            async () => (await story.Lab.QuorateAsync("logs", "vm:moved")).Output.Contains("n2", StringComparison.Ordinal),
            LabStory.StepTimeout);
        (await story.Lab.QuorateAsync("unfreeze", "vm:moved")).MustSucceed();

        await story.StartedAsync("moved", "n3");
        Assert.Equal(["n3"], story.NodesOf("moved"));
        Assert.Equal(["moved create n1"], story.ActionsOf("moved"));
    }

    [Fact]
    public async Task Two_copies_block_the_start_until_one_is_gone()
    {
        story.Run("twin", "n2");
        story.Run("twin", "n3");
        await story.AddGuestAsync("twin");
        await story.UntilAsync("twin", service => service.Reason.Contains("n2 (vm:twin) and n3 (vm:twin)", StringComparison.Ordinal));
        ProcessRun why = await story.Lab.QuorateAsync("why", "vm:twin");

        File.Delete(story.PathOf("twin.n2"));

        await story.StartedAsync("twin", "n3");
        Assert.Contains("stop it on all nodes but one", why.Output, StringComparison.Ordinal);
        Assert.Empty(story.ActionsOf("twin"));
    }

    [Fact]
    public async Task Doctor_reports_a_stray_copy_and_leaves_it_alone()
    {
        story.Run("web", "n1");
        ProcessRun with = await story.Lab.QuorateAsync("doctor");
        string[] nodes = [.. story.NodesOf("web")];
        File.Delete(story.PathOf("web.n1"));
        ProcessRun without = await story.Lab.QuorateAsync("doctor");

        Assert.Matches("CRITICAL +service:web also runs on n1", with.Output);
        Assert.Equal(["n1", "n2"], nodes);
        Assert.DoesNotMatch("also runs|stray", without.Output);
    }

    public sealed class Story : IAsyncLifetime
    {
        /// <summary>The guard verifies stops with the machine's own virsh, which needs no daemon for this URI.</summary>
        private const string Hypervisor = "test:///default";

        private static readonly string[] Nodes = ["n1", "n2", "n3"];

        private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-adopt-");

        public Lab Lab { get; private set; } = null!; // Set by InitializeAsync.

        public string ReasonBeforeLastJoin { get; private set; } = "";

        public string PathOf(string name) => Path.Combine(_directory.FullName, name);

        public void Run(string name, string node) => File.WriteAllText(PathOf($"{name}.{node}"), "");

        public IEnumerable<string> NodesOf(string name) => Nodes.Where(node => File.Exists(PathOf($"{name}.{node}")));

        public IEnumerable<string> ActionsOf(string name) =>
            File.ReadAllLines(PathOf("actions")).Where(line => line.StartsWith($"{name} ", StringComparison.Ordinal));

        public async Task AddGuestAsync(string name) => (await Lab.QuorateAsync(
            "service", "add", $"vm:{name}", $"xmlfile={Define(name)}", $"hypervisor_uri={Hypervisor}", "domain=first")).MustSucceed();

        public Task StartedAsync(string name, string node) =>
            UntilAsync(name, service => service.State == ServiceState.Started && service.Owner?.Value == node);

        public Task UntilAsync(string name, Func<ServiceView, bool> condition) => Lab.WaitAsync(
            $"{name} reaches the expected state",
            async () => (await Lab.ClusterAsync())?.Services.Any(service => service.Name.Name == name && condition(service)) == true,
            LabStory.StepTimeout);

        public async Task InitializeAsync()
        {
            WriteFiles();
            Run("web", "n2");
            Run("db", "n3");
            Lab = await Lab.UpInAsync(
                new(PathOf("lab")), new Dictionary<string, string?> { ["QUORATE_LAB_AGENTS"] = PathOf("agents") },
                ["--config", PathOf("cluster.conf"), "--ttl", "4000", "--no-nodes"]);

            await Lab.RunAsync("start", "n1", "--adopt");
            await Lab.RunAsync("start", "n2", "--adopt");
            await StartedAsync("web", "n2");
            await UntilAsync("db", service => (ReasonBeforeLastJoin = service.Reason).StartsWith("not started", StringComparison.Ordinal));
            await Lab.RunAsync("start", "n3", "--adopt");
            await StartedAsync("db", "n3");
            await StartedAsync("moved", "n1");
        }

        public async Task DisposeAsync()
        {
            await (Lab?.DisposeAsync() ?? ValueTask.CompletedTask);
            _directory.Delete(recursive: true);
        }

        private void WriteFiles()
        {
            File.WriteAllText(PathOf("actions"), "");
            Program("agents/heartbeat/VirtualDomain", $"""PATH={PathOf("bin")}:$PATH exec {Lab.Root}/libraries/agents/quorate/vm "$@" """);
            Program("bin/virsh", $"""
                while [ "$1" != "$(echo "$1" | sed 's/^-//')" ]; do shift; done
                name=$(basename "$2" .xml)
                flag={PathOf("$name")}.$(uname -n)
                case $1 in
                  domstate) if [ -e "$flag" ]; then echo running; else echo 'shut off'; fi; exit ;;
                  create) : >"$flag" ;;
                  shutdown | destroy) rm -f "$flag" ;;
                esac
                echo "$name $1 $(uname -n)" >>{PathOf("actions")}
                """);
            File.WriteAllText(PathOf("cluster.conf"), $"""
                <cluster name="adopt" config_version="1">
                  <clusternodes>
                    <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
                  </clusternodes>
                  <rm status_poll_interval="1">
                    <failoverdomains>
                      <failoverdomain name="first" ordered="1" nofailback="1">
                        <failoverdomainnode name="n1" priority="1"/>
                        <failoverdomainnode name="n2" priority="2"/>
                        <failoverdomainnode name="n3" priority="3"/>
                      </failoverdomain>
                    </failoverdomains>
                    <service name="web" domain="first">{Script("web")}</service>
                    <service name="db" domain="first">{Script("db")}</service>
                    <vm name="moved" domain="first" xmlfile="{Define("moved")}" hypervisor_uri="{Hypervisor}">
                      <action name="status" depth="*" interval="1"/>
                    </vm>
                  </rm>
                </cluster>
                """);
        }

        private string Define(string guest)
        {
            File.WriteAllText(PathOf($"{guest}.xml"), $"<domain>\n<name>{guest}</name>\n</domain>\n");
            return PathOf($"{guest}.xml");
        }

        private string Script(string name)
        {
            Program(name, $"""
                case $1 in
                  status) [ -e $0.$(uname -n) ] && exit 0 || exit 3 ;;
                  start) : >$0.$(uname -n) ;;
                  stop) rm -f $0.$(uname -n) ;;
                esac
                echo "{name} $1 $(uname -n)" >>{PathOf("actions")}
                """);
            return $"""<script name="{name}" file="{PathOf(name)}"/>""";
        }

        private void Program(string name, string body)
        {
            FileInfo file = new(PathOf(name));
            file.Directory?.Create();
            File.WriteAllText(file.FullName, $"#!/bin/sh\n{body}\n");
            File.SetUnixFileMode(file.FullName, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
