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
}
