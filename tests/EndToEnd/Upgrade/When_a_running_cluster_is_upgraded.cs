using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Upgrade;

/// <summary>Replaces the processes of version 0.1.0 one at a time. The old version is built from the repository's history.</summary>
[Collection(OutageCollection.Name)]
public sealed class When_a_running_cluster_is_upgraded : IDisposable
{
    private const string Release = "8bfec8a";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly string[] Replicas = ["quorum1", "scheduler1", "quorum2", "scheduler2"];
    private static readonly string[] Services = ["web", "mail", "files", "batch", "spare"];

    private readonly DirectoryInfo _programs = Directory.CreateTempSubdirectory("quorate-upgrade-");

    [LongFact]
    public async Task State_and_history_are_kept_and_only_a_node_restart_moves_services()
    {
        Install(await BuildReleaseAsync(), "quorum", "scheduler", "executor", "guard");
        await using Lab lab = await Lab.UpAsync(new Dictionary<string, string?> { ["QUORATE_LAB_PROGRAMS"] = _programs.FullName }, 10_000);
        (await lab.QuorateAsync("relocate", "mail", "--node", "n3")).MustSucceed();
        (await lab.QuorateAsync("disable", "batch")).MustSucceed();
        string[] history = await HistoryAsync(lab);
        string[] state = await StateAsync(lab);
        long began = Lab.Now();

        Install(Lab.Root, "quorum", "scheduler");
        foreach (string replica in Replicas)
        {
            await lab.RunAsync("kill", replica);
            await lab.RunAsync("start", replica);
            await RunSpareAsync(lab, "n2");
        }

        // The old guards stay, so the new executors adopt the services from the old journals.
        Install(Lab.Root, "executor");
        foreach (string node in Nodes)
        {
            await lab.RunAsync("crash", node);
            await RunSpareAsync(lab, node);
        }

        Assert.Empty(ServiceRuns.Interrupted(lab.Witnessed(), began, Lab.Now()));
        Assert.Equal(state, await StateAsync(lab));

        Install(Lab.Root, "guard");
        foreach (string node in Nodes)
        {
            // One node loses power instead, so that its new guard reads the journal of running services.
            await lab.RunAsync(node == "n3" ? "kill" : "stop", node);
            await lab.WaitAsync($"{node} is offline", async () => await StateOfAsync(lab, node) != NodeState.Online, LabStory.StepTimeout);
            await lab.RunAsync("start", node);
            await lab.WaitForNodeAsync(node, NodeState.Online, LabStory.StepTimeout);
            await RunSpareAsync(lab, node);
        }

        await lab.WaitAsync(
            "the enabled services run",
            async () => (await lab.ClusterAsync())?.Services.Count(service => service.State == ServiceState.Started) == 3, LabStory.StepTimeout);
        Assert.NotEmpty(history);
        Assert.Empty(history.Except(await HistoryAsync(lab)));
        await lab.AssertNeverTwoOwnersAsync();
    }

    public void Dispose() => _programs.Delete(recursive: true);

    private static async Task<string> BuildReleaseAsync()
    {
        string tree = Path.Combine(Lab.Root, ".build", $"release-{Release}");
        const string Build = """
            set -eo pipefail
            if [ ! -e "$2/.build/stamp" ]; then mkdir -p "$2"; git -C "$0" archive "$1" | tar -x -C "$2"; "$2/quorate" --version; fi
            """;
        ProcessRun built = await ProcessRun.RunAsync(
            "/bin/bash", ["-c", Build, Lab.Root, Release, tree], new Dictionary<string, string?>(), TimeSpan.FromMinutes(10));
        built.MustSucceed();
        return tree;
    }

    private static async Task RunSpareAsync(Lab lab, string node)
    {
        (await lab.QuorateAsync("enable", "spare", "--node", node)).MustSucceed();
        await lab.WaitForServiceAsync("spare", node, LabStory.StepTimeout);
        (await lab.QuorateAsync("disable", "spare")).MustSucceed();
    }

    private static async Task<NodeState> StateOfAsync(Lab lab, string name) =>
        (await lab.ClusterAsync())!.Nodes.Single(node => node.Name.Value == name).State;

    private static async Task<string[]> StateAsync(Lab lab) =>
    [
        .. (await lab.ClusterAsync())!.Services.Where(service => service.Name.Name != "spare")
            .Select(service => $"{service.Name} {service.State} {service.Owner} {service.Epoch} {service.Since:O}"),
    ];

    private static async Task<string[]> HistoryAsync(Lab lab)
    {
        IReadOnlyList<TransitionView>?[] histories = await Task.WhenAll(Services.Select(lab.HistoryAsync));
        return [.. histories.SelectMany(history => history!).Select(transition => JsonSerializer.Serialize(transition))];
    }

    private void Install(string tree, params string[] programs)
    {
        foreach (string program in programs)
        {
            string link = Path.Combine(_programs.FullName, $"quorate-{program}");
            string project = program == "guard" ? "executor/guard" : $"{program}/service";
            File.Delete(link);
            File.CreateSymbolicLink(link, $"{tree}/services/{project}/bin/Release/net10.0/quorate-{program}");
        }
    }
}
