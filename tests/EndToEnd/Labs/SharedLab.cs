using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Outages;

namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>
/// One cluster, on which stories take turns: most of what a story of its own would cost is the start of its processes. It has a network and engines
/// of its own, so that each of them can be broken.
/// </summary>
public class SharedLab : IAsyncLifetime
{
    /// <summary>An executor or a scheduler that crashed comes back within it on a busy machine too.</summary>
    public const int TtlMilliseconds = 8000;

    /// <summary>Opens the metrics of the nodes.</summary>
    public const string MetricsToken = "scrape";

    private static readonly TimeSpan RestTimeout = TimeSpan.FromSeconds(120);

    private readonly string _tokensFile = Path.GetTempFileName();

    private Lab? _lab;

    public Lab Lab => _lab ?? throw new InvalidOperationException("the lab is not up");

    /// <inheritdoc/>
    public Task InitializeAsync() => File.WriteAllTextAsync(
        _tokensFile, $"metrics test {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(MetricsToken)))}\n");

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        File.Delete(_tokensFile);
        if (_lab is not null)
        {
            await _lab.DisposeAsync();
        }
    }

    /// <summary>
    /// Begins a story: every node is online and every service that starts by itself runs, "web" and "mail" on n1, and "spare" does not. Starts before it do
    /// not count. A story brings back what it broke; this waits for it.
    /// </summary>
    public async Task BeginStoryAsync()
    {
        _lab ??= await UpAsync();
        if (!IsWhole(await Lab.ClusterAsync()))
        {
            // A story that failed has brought nothing back. What runs says so, and goes on.
            foreach (string process in (string[])["quorum1", "quorum2", "scheduler1", "scheduler2", "n1", "n2", "n3"])
            {
                await Lab.TryAsync("start", process);
            }
        }
        await Lab.WaitAsync("all nodes are online and all services run", async () => IsWhole(await Lab.ClusterAsync()), RestTimeout);
        // It comes back to n1 by itself; the other one stays where it was moved to.
        await Lab.WaitForServiceAsync("web", "n1", RestTimeout);
        await Lab.WaitAsync(
            "mail is moved to n1",
            async () => (await ServiceAsync("mail"))?.Owner?.Value == "n1" || (await Lab.QuorateAsync("relocate", "mail", "--node", "n1")).ExitCode == 0,
            RestTimeout);
        await Lab.WaitForServiceAsync("mail", "n1", RestTimeout);

        if ((await ServiceAsync("spare"))?.State != ServiceState.Disabled)
        {
            (await Lab.QuorateAsync("disable", "spare")).MustSucceed();
        }
        Lab.BeginStory();
    }

    protected virtual Task<Lab> UpAsync() => Lab.UpAsync(
        new Dictionary<string, string?>(Observer.OwnEngines)
        {
            // An executor serves HTTP where it is told to; which port it was given, its log says.
            ["QUORATE_LAB_SET_NODE"] = $"Quorate__Urls=http://0.0.0.0:0 Quorate__TokensFile={_tokensFile}",
        },
        TtlMilliseconds,
        "--network");

    private static bool IsWhole(ClusterView? cluster) => cluster is { IsQuorate: true }
        && cluster.Nodes.All(node => node is { State: NodeState.Online, OnLeaseLoss: not OnLeaseLoss.Maintenance })
        && cluster.Services.All(service => service.State == ServiceState.Started || service.Name.Value == "service:spare");

    private async Task<ServiceView?> ServiceAsync(string name) =>
        (await Lab.ClusterAsync())?.Services.Single(service => service.Name.Value == $"service:{name}");
}
