using Quorate.Contracts;

namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>One cluster for tests that bring their own services. It has none between the tests.</summary>
public sealed class ReusedLab : IAsyncLifetime
{
    private const string Empty = """
        <cluster name="lab" config_version="1">
          <clusternodes>
            <clusternode name="n1" nodeid="1"/><clusternode name="n2" nodeid="2"/><clusternode name="n3" nodeid="3"/>
          </clusternodes>
          <rm/>
        </cluster>
        """;

    private Lab? _lab;

    /// <summary>Makes the file the active configuration. Its cluster must be called "lab", with the nodes n1 to n3.</summary>
    public async Task<Lab> BorrowAsync(string file)
    {
        if (_lab is null)
        {
            string empty = $"{file}.empty";
            await File.WriteAllTextAsync(empty, Empty);
            _lab = await Lab.UpInAsync(
                Directory.CreateTempSubdirectory("quorate-e2e-"), new Dictionary<string, string?>(),
                ["--config", empty, "--ttl", $"{Lab.TtlMilliseconds}"]);
        }

        (await _lab.QuorateAsync("config", "apply", file, "--auto-version", "--force", "--wait", "60")).MustSucceed();
        return _lab;
    }

    /// <summary>Removes the services, whose files must still exist. If that fails, the next test gets a new cluster.</summary>
    public async Task ReturnAsync()
    {
        if (_lab is not { } lab)
        {
            return;
        }

        try
        {
            await File.WriteAllTextAsync(lab.FileCalled("empty.conf"), Empty);
            (await lab.QuorateAsync("config", "apply", lab.FileCalled("empty.conf"), "--auto-version", "--force")).MustSucceed();
            await lab.WaitAsync(
                "the services are removed, and all nodes are online",
                async () => await lab.ClusterAsync() is { Services: [] } view && view.Nodes.All(node => node.State == NodeState.Online),
                LabStory.StepTimeout);
        }
        catch
        {
            _lab = null;
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public Task InitializeAsync() => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task DisposeAsync() => await (_lab?.DisposeAsync() ?? ValueTask.CompletedTask);
}
