using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Publishing;

/// <summary>Runs the output of <c>scripts/publish</c>, and compares the native client with the managed build.</summary>
[Trait("Level", "2")]
public sealed class When_the_programs_are_published : IDisposable
{
    private static readonly TimeSpan PublishTimeout = TimeSpan.FromMinutes(15);
    private static readonly string Managed = Path.Combine(Lab.Root, "clients/cli/managed/bin/Release/net11.0/quorate");

    // Their output does not change while the cluster is at rest.
    private static readonly string[] Repeatable =
    [
        "--help", "--version", "nonsense", "relocate --help", "relocate", "history web --last x", "broker --help", "clurmtabd -h",
        "validate CONF", "timing CONF --ttl 3000", "simulate CONF --down n1 --json", "config diff CONF CONF --json", "rg_test test CONF",
        "messages --json", "clustat -v", "history web", "history web --json", "history nothing", "operations --json",
        "events --service web --json", "config show --json", "config history", "simulate --down n1", "fence log",
    ];

    private static readonly string[] Changing =
    [
        "status", "status --json", "why web", "why web --json", "queues --json", "arbiter status --json", "clustat", "clustat -x",
    ];

    private readonly DirectoryInfo _programs = Directory.CreateTempSubdirectory("quorate-published-");

    private string Programs => Lab.Published ?? _programs.FullName;

    private string Native => Path.Combine(Programs, "quorate");

    [Fact]
    public async Task They_run_a_cluster_and_the_native_client_prints_the_same()
    {
        Dictionary<string, string?> environment = new() { [Lab.ProgramsVariable] = Programs };
        if (Lab.Published is null)
        {
            (await ProcessRun.RunAsync($"{Lab.Root}/scripts/publish", [Programs], environment, PublishTimeout)).MustSucceed();
        }
        await using Lab lab = await Lab.UpAsync(environment);
        string link = File.CreateSymbolicLink(lab.FileCalled("clusvcadm"), Native).FullName;

        (await lab.ProgramAsync(Native, "relocate", "mail", "--node", "n3")).MustSucceed();
        await lab.RunAsync("crash", "n2");
        (await lab.ProgramAsync(link, "-e", "spare", "-m", "n2")).MustSucceed();

        await CompareAsync(lab);
        await lab.RunAsync("kill", "n3");
        await lab.WaitForServiceAsync("mail", "n1", LabStory.StepTimeout);
        await lab.AssertNeverTwoOwnersAsync();
    }

    public void Dispose() => _programs.Delete(recursive: true);

    private async Task CompareAsync(Lab lab)
    {
        foreach (string line in Repeatable)
        {
            string[] words = [.. line.Split(' ').Select(word => word == "CONF" ? lab.FileCalled("cluster.conf") : word)];
            ProcessRun expected = await lab.ProgramAsync(Managed, words);
            ProcessRun actual = await lab.ProgramAsync(Native, words);
            Assert.Equal((line, expected.ExitCode, expected.Output, expected.Error), (line, actual.ExitCode, actual.Output, actual.Error));
        }

        foreach (string line in Changing)
        {
            Assert.NotEmpty((await lab.ProgramAsync(Native, line.Split(' '))).MustSucceed().Output);
        }
    }
}
