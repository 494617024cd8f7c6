using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Automation;

/// <summary>
/// The programs of examples/automation relocate a service on a real cluster, and receive the result and the event: in shell with
/// amqp-tools, in Python with pika, and in C# with the client library.
/// </summary>
[Collection(SharedLabCollection.Name)]
[Trait("Level", "2")]
public sealed class When_other_languages_command(When_other_languages_command.Story story) : IClassFixture<When_other_languages_command.Story>
{
    private static readonly string Examples = Path.Combine(Lab.Root, "examples", "automation");

    public sealed class Story(SharedLab shared) : SharedStory(shared)
    {
        public ProcessRun? Shell { get; private set; }

        public ProcessRun? Python { get; private set; }

        public ProcessRun? CSharp { get; private set; }

        public ProcessRun? Refused { get; private set; }

        public IReadOnlyList<string> Owners { get; private set; } = [];

        /// <summary>The first broker in the <c>AMQP_URL</c> of each refuses connections.</summary>
        public IReadOnlyList<ProcessRun> ThroughSecondBroker { get; private set; } = [];

        public IReadOnlyList<string> OwnersThroughSecondBroker { get; private set; } = [];

        /// <summary>Each relocates to n2 what cannot start there.</summary>
        public IReadOnlyList<ProcessRun> Elsewhere { get; private set; } = [];

        protected override async Task HappenAsync()
        {
            Shell = await ShellAsync("web", "n2");
            string afterShell = await OwnerAsync();
            Python = await PythonAsync("web", "n3");
            string afterPython = await OwnerAsync();
            CSharp = await CSharpAsync("web", "n1");
            Owners = [afterShell, afterPython, await OwnerAsync()];
            ProcessRun shell = await WithRefusingBrokerAsync(Path.Combine(Examples, "relocate.sh"), "web", "n2");
            afterShell = await OwnerAsync();
            ProcessRun python = await WithRefusingBrokerAsync("/usr/bin/python3", Path.Combine(Examples, "relocate.py"), "web", "n1");
            ThroughSecondBroker = [shell, python];
            OwnersThroughSecondBroker = [afterShell, await OwnerAsync()];
            Refused = await PythonAsync("nosuch", "n3");
            await ApplyAsync(2, text => text.Replace("name=\"spare\" directory=", "name=\"spare\" fail_start=\"n2\" directory=", StringComparison.Ordinal));
            (await Lab.QuorateAsync("enable", "spare")).MustSucceed();
            Elsewhere = [await ShellAsync("spare", "n2"), await PythonAsync("spare", "n2"), await CSharpAsync("spare", "n2")];
            await ApplyAsync(3, static text => text);
        }

        private Task<ProcessRun> ShellAsync(string service, string node) => Lab.ProgramAsync(Path.Combine(Examples, "relocate.sh"), service, node);

        private Task<ProcessRun> PythonAsync(string service, string node) =>
            Lab.ProgramAsync("/usr/bin/python3", Path.Combine(Examples, "relocate.py"), service, node);

        private Task<ProcessRun> CSharpAsync(string service, string node) =>
            Lab.ProgramAsync("dotnet", "run", Path.Combine(Examples, "relocate.cs"), "--", service, node);

        private async Task<ProcessRun> WithRefusingBrokerAsync(params string[] command)
        {
            // A port that is bound, but not listening, refuses connections.
            using Socket inactive = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            inactive.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            string script = $"export AMQP_URL=\"amqp://{inactive.LocalEndPoint},$AMQP_URL\"; exec \"$@\"";
            return await Lab.ProgramAsync("/bin/sh", ["-c", script, "sh", .. command]);
        }

        /// <summary>Puts the lab's configuration in force, changed.</summary>
        private async Task ApplyAsync(int version, Func<string, string> change)
        {
            string file = Lab.FileCalled("changed.conf");
            string text = await File.ReadAllTextAsync(Lab.FileCalled("cluster.conf"));
            await File.WriteAllTextAsync(file, change(text).Replace("config_version=\"1\"", $"config_version=\"{version}\"", StringComparison.Ordinal));
            (await Lab.QuorateAsync("config", "apply", file)).MustSucceed();
        }

        private async Task<string> OwnerAsync() =>
            (await Lab.ClusterAsync())?.Services.Single(service => service.Name.Value == "service:web").Owner?.Value ?? "";
    }

    [Fact]
    public void Each_moves_the_service_where_it_wants_it() => Assert.Equal(["n2", "n3", "n1"], story.Owners);

    [Fact]
    public void A_shell_script_reads_the_answer_and_the_event()
    {
        string[] lines = story.Shell!.MustSucceed().Output.TrimEnd().Split('\n'); // set by the story

        Assert.Equal(("success", "n2"), (Field(lines[0], "result"), Field(lines[0], "owner")));
        Assert.Equal(("service:web", "started", "n2"), (Field(lines[1], "service"), Field(lines[1], "to"), Field(lines[1], "owner")));
    }

    [Fact]
    public void Python_and_CSharp_do_the_same()
    {
        Assert.EndsWith("service:web runs on n3\n", story.Python!.MustSucceed().Output, StringComparison.Ordinal); // set by the story
        Assert.EndsWith("service:web runs on n1\n", story.CSharp!.MustSucceed().Output, StringComparison.Ordinal); // set by the story
    }

    [Fact]
    public void The_scripts_use_the_next_broker_when_the_first_refuses_connections()
    {
        Assert.All(story.ThroughSecondBroker, run => Assert.Equal(0, run.ExitCode));
        Assert.Equal(["n2", "n1"], story.OwnersThroughSecondBroker);
    }

    /// <summary>What cannot start where it is wanted runs on another node, which is a success too: none waits for what will not come.</summary>
    [Fact]
    public void All_three_say_so_when_it_runs_elsewhere()
    {
        Assert.Equal(3, story.Elsewhere.Count);
        Assert.All(story.Elsewhere, run => Assert.Equal(1, run.ExitCode));
        Assert.All(story.Elsewhere, run => Assert.Matches("service:spare runs on n[13], not on n2", run.Error));
    }

    [Fact]
    public void A_refusal_is_an_answer_like_others()
    {
        Assert.Equal(1, story.Refused!.ExitCode); // set by the story
        Assert.Equal("noService", Field(story.Refused.Output, "result"));
    }

    private static string? Field(string json, string name) => JsonSerializer.Deserialize<JsonElement>(json).GetProperty(name).GetString();
}
