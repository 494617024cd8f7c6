namespace Quorate.Tests.Integration.Cli;

/// <summary><c>deploy/containers/make-secrets</c> runs before everything else of <c>compose.yaml</c>.</summary>
public sealed class When_secrets_are_made_for_containers : IDisposable
{
    private readonly DirectoryInfo _place = Directory.CreateTempSubdirectory("quorate-secrets-");

    public void Dispose() => _place.Delete(recursive: true);

    [Fact]
    public async Task A_configuration_without_the_nodes_that_have_containers_is_refused_with_what_to_do()
    {
        await PrepareAsync();

        CommandEnd end = await RunAsync();

        Assert.Equal(1, end.Code);
        Assert.Contains("no clusternode called node2,", end.Error, StringComparison.Ordinal);
        Assert.Contains("QUORATE_CONFIGURATION", end.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFiles(Path.Combine(_place.FullName, "for"), "*", SearchOption.AllDirectories));
    }

    /// <summary>A database that cannot read its script is made without users, and stays so.</summary>
    [Theory]
    [InlineData("make-database")]
    [InlineData("engines/patroni.json")]
    public async Task A_clone_that_only_its_owner_can_read_is_refused_with_what_to_do(string file)
    {
        await PrepareAsync();
        string closed = Path.Combine(_place.CreateSubdirectory("deploy/engines").Parent!.FullName, file);
        await File.WriteAllTextAsync(closed, "");
        File.SetUnixFileMode(closed, UnixFileMode.UserRead);

        CommandEnd end = await RunAsync();

        Assert.Equal(1, end.Code);
        Assert.Contains("chmod -R a+rX deploy/containers/{engines,", end.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFiles(Path.Combine(_place.FullName, "secrets")));
    }

    private async Task PrepareAsync()
    {
        foreach (string directory in (string[])["secrets", "cluster", "deploy", "for/node1", "for/node2"])
        {
            _place.CreateSubdirectory(directory);
        }
        await File.WriteAllTextAsync(Path.Combine(_place.FullName, "cluster/cluster.conf"), """
            <cluster name="own" config_version="1"><clusternodes><clusternode name="node1" nodeid="1"/><clusternode name="beta" nodeid="2"/></clusternodes></cluster>
            """);
    }

    private async Task<CommandEnd> RunAsync() => await CommandProcess.RunProgramAsync(
        "bash", new() { ["PATH"] = $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}" }, await ScriptAsync());

    /// <summary>The script with this test's directories for those that a container mounts.</summary>
    private async Task<string> ScriptAsync()
    {
        DirectoryInfo? root = new(AppContext.BaseDirectory);
        while (root is not null && !File.Exists(Path.Combine(root.FullName, "compose.yaml")))
        {
            root = root.Parent;
        }
        string text = await File.ReadAllTextAsync(Path.Combine(root?.FullName ?? throw new InvalidOperationException("no compose.yaml above the tests"), "deploy/containers/make-secrets"));
        string own = Path.Combine(_place.FullName, "make-secrets");
        await File.WriteAllTextAsync(own, text.Replace("/secrets/", $"{_place}/secrets/", StringComparison.Ordinal)
            .Replace("/for/", $"{_place}/for/", StringComparison.Ordinal).Replace("find /deploy ", $"find {_place}/deploy ", StringComparison.Ordinal).Replace("/etc/cluster/", $"{_place}/cluster/", StringComparison.Ordinal));
        return own;
    }
}
