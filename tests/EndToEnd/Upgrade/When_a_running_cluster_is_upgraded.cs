using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Upgrade;

/// <summary>Replaces the processes of the last release one at a time. The release is built from the repository's history.</summary>
[Trait("Level", "2")]
public sealed class When_a_running_cluster_is_upgraded : IDisposable
{
    private const string Release = "0.5.0";

    /// <summary>The lease must outlast an executor's start, which can take 10 s beside the other labs.</summary>
    private const int TtlMilliseconds = 2 * SharedLab.TtlMilliseconds;

    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(10);
    private static readonly string[] Replicas = ["quorum1", "scheduler1", "quorum2", "scheduler2"];
    private static readonly string[] Services = ["web", "mail", "files", "batch", "spare"];

    private readonly DirectoryInfo _programs = Directory.CreateTempSubdirectory("quorate-upgrade-");

    [ReleaseFact(Release)]
    public async Task State_and_history_are_kept_and_only_a_node_restart_moves_services()
    {
        ProcessRun built = await ProcessRun.RunAsync(
            ReleaseFactAttribute.Script, [Release], new Dictionary<string, string?>(), BuildTimeout);
        Install(built.MustSucceed().Output.Trim(), "quorum", "scheduler", "executor", "guard");
        await PromotableClone.InstallAgentAsync(_programs.FullName);
        await using Lab lab = await Lab.UpAsync(
            new Dictionary<string, string?> { [Lab.ProgramsVariable] = _programs.FullName, ["QUORATE_LAB_AGENTS"] = _programs.FullName },
            TtlMilliseconds);
        PromotableClone clone = new(lab);
        (await lab.QuorateAsync("relocate", "mail", "--node", "n3")).MustSucceed();
        (await lab.QuorateAsync("disable", "batch")).MustSucceed();
        await clone.StartAsync();
        string[] history = await HistoryAsync(lab);

        await AssertUndisturbedAsync(lab, async () =>
        {
            await UpgradeReplicasAsync(lab);
            await UpgradeExecutorsAsync(lab, ["n1", "n2"]);
        });
        await UpgradeUnderCloneAsync(lab, clone);

        const int Enabled = 3 + PromotableClone.ServiceCount;
        await lab.WaitAsync(
            "the enabled services run",
            async () => (await lab.ClusterAsync())?.Services.Count(service => service.State == ServiceState.Started) == Enabled,
            LabStory.StepTimeout);
        Assert.NotEmpty(history);
        Assert.Empty(history.Except(await HistoryAsync(lab)));
        await lab.AssertNeverTwoOwnersAsync();
    }

    private async Task UpgradeReplicasAsync(Lab lab)
    {
        Install(Lab.Root, "quorum", "scheduler");
        foreach (string replica in Replicas)
        {
            await lab.RunAsync("kill", replica);
            await lab.RunAsync("start", replica);
            await RunSpareAsync(lab, "n2");
        }
    }

    /// <summary>The old guards stay, so the new executors adopt the services from the old journals.</summary>
    private async Task UpgradeExecutorsAsync(Lab lab, string[] nodes)
    {
        Install(Lab.Root, "executor");
        foreach (string node in nodes)
        {
            await lab.RunAsync("crash", node);
            await RunSpareAsync(lab, node);
        }
    }

    private async Task UpgradeGuardsAsync(Lab lab, string[] nodes)
    {
        Install(Lab.Root, "guard");
        foreach (string node in nodes)
        {
            // One node loses power instead, so that its new guard reads the journal of running services.
            await lab.RunAsync(node == "n3" ? "kill" : "stop", node);
            await lab.WaitAsync($"{node} is offline", async () => await StateOfAsync(lab, node) != NodeState.Online, LabStory.StepTimeout);
            await lab.RunAsync("start", node);
            await lab.WaitForNodeAsync(node, NodeState.Online, LabStory.StepTimeout);
            await RunSpareAsync(lab, node);
        }
    }

    /// <summary>The primary moves between an old node and a new executor, first under its old guard and then under a new one.</summary>
    private async Task UpgradeUnderCloneAsync(Lab lab, PromotableClone clone)
    {
        await clone.SwitchOverAsync();
        await UpgradeGuardsAsync(lab, ["n1", "n2"]);
        await clone.SwitchOverAsync();
        await UpgradeGuardsAsync(lab, ["n3"]);
        await clone.SwitchOverAsync();
    }

    private static async Task AssertUndisturbedAsync(Lab lab, Func<Task> steps)
    {
        string[] state = await StateAsync(lab);
        long began = Lab.Now();

        await steps();

        Assert.Empty(ServiceRuns.Interrupted(lab.Witnessed(), began, Lab.Now()));
        Assert.Equal(state, await StateAsync(lab));
    }

    public void Dispose() => _programs.Delete(recursive: true);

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
        .. (await lab.ClusterAsync())!.Services.Where(service => service.Name.Name != "spare" && Services.Contains(service.Name.Name))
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
            string framework = tree == Lab.Root ? "net11.0" : "net10.0";
            string directory = (tree == Lab.Root ? Lab.Published : null) ?? $"{tree}/services/{project}/bin/Release/{framework}";
            File.Delete(link);
            File.CreateSymbolicLink(link, $"{directory}/quorate-{program}");
        }
    }
}
