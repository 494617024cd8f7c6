using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.Containers;

[Collection(nameof(When_the_last_release_is_upgraded))]
[CollectionDefinition(nameof(When_the_last_release_is_upgraded), DisableParallelization = true)]
public sealed class When_the_last_release_is_upgraded
{
    [LongFact]
    public async Task The_documented_commands_keep_the_history_the_configuration_and_the_tokens()
    {
        ProcessRun release = await ProcessRun.RunAsync(
            $"{ContainerCluster.Root}/scripts/build-release", ["0.5.0"], new Dictionary<string, string?>(), TimeSpan.FromMinutes(15));
        await using ContainerCluster cluster = new("-release");
        await cluster.UseReleaseAsync(release.MustSucceed().Output.Trim());
        await cluster.InitializeAsync();
        await QuorateAsync("service", "add", "kept");
        await QuorateAsync("wait", "kept");
        string history = await QuorateAsync("history", "kept");
        Assert.Contains("0.5.0", await QuorateAsync("--version"), StringComparison.Ordinal);

        await cluster.UseReleaseAsync(null);
        await cluster.PasteAsync("docs/upgrading.md", "echo QUORATE_VERSION");
        await cluster.BeWholeAsync();

        Assert.DoesNotContain("0.5.0", await QuorateAsync("--version"), StringComparison.Ordinal);
        Assert.Empty(Words(history).Except(Words(await QuorateAsync("history", "kept", "--last", "100"))));
        Assert.Contains("service:kept", await cluster.PasteAsync("docs/containers.md", "secret()"), StringComparison.Ordinal);
        cluster.AssertNeverTwoOwners();

        async Task<string> QuorateAsync(params string[] arguments) => (await cluster.QuorateAsync("scheduler1", arguments)).Output;
        static string[] Words(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }
}
