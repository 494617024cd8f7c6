using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.Containers;

[Collection(ContainersCollection.Name)]
public sealed class When_the_manual_is_pasted(ContainerCluster cluster)
{
    [Fact]
    public async Task The_API_the_bus_and_SQL_are_reached_from_the_host()
    {
        await cluster.BeWholeAsync();
        ProcessRun commands = await cluster.ExecuteAsync(
            "postgres", "psql", "-U", "postgres", "-Atc", "SELECT result FROM quorate.operations WHERE request_id = 'first'", "quorate");

        Assert.Contains("\"name\":\"service:web\"", cluster.Transcript, StringComparison.Ordinal);
        Assert.Matches(@"service:web +\| \w+ +\|", cluster.Transcript);
        Assert.Equal("success", commands.Output.Trim());
    }

    [Fact]
    [Trait("Run", "long")]
    public async Task The_secrets_are_saved_restored_and_changed()
    {
        await cluster.BeWholeAsync();
        await cluster.PasteAsync("docs/backup.md", "(umask 077; docker compose");
        await cluster.PasteAsync("docs/security.md", "quorate_secrets=");
        await cluster.ComposeAsync("restart", "scheduler1", "scheduler2");

        await cluster.BeWholeAsync();
        ProcessRun tokens = await cluster.ExecuteAsync("scheduler1", "cat", "/run/secrets/tokens");
        Assert.Contains("grafana", tokens.Output, StringComparison.Ordinal);
    }
}
