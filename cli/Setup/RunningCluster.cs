using Quorate.Cli.Api;
using Quorate.Cli.Commands;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Setup;

/// <summary>The API calls of setup. They always go to this machine's cluster, whatever QUORATE_API says.</summary>
internal sealed class RunningCluster(CancellationToken cancellation) : IDisposable
{
    private static readonly TimeSpan DrainTimeMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan AcceptTimeMax = TimeSpan.FromSeconds(10);

    private readonly ClusterApi _api = InstalledCluster.Connect(token: null);

    public void Dispose() => _api.Dispose();

    public Task<ClusterView> ReadAsync() =>
        Retry.GetAsync<ClusterView>("a scheduler", async () => await _api.GetClusterAsync(cancellation), cancellation);

    public Task<string> ReadConfigurationAsync() =>
        Retry.GetAsync("a scheduler", async () => (await _api.GetConfigurationAsync(null, cancellation))?.Text, cancellation);

    public Task AwaitOnlineAsync(string node) => AwaitAsync(node, "be online", state => state == NodeState.Online);

    public Task AwaitAsync(string node, string goal, Func<NodeState, bool> isReached) => Retry.UntilAsync(
        $"{node} to {goal}",
        async () => (await _api.GetClusterAsync(cancellation)).Nodes.Any(view => view.Name.Value == node && isReached(view.State)),
        cancellation);

    /// <summary>Edits the active configuration, and starts over if it was changed meanwhile.</summary>
    public Task EditAsync(Func<string, string> edit) => Retry.UntilAsync("the configuration change", async () =>
    {
        string before = await ReadConfigurationAsync();
        string after = edit(before);
        if (after == before)
        {
            return true;
        }

        CommandReply reply = await _api.ApplyConfigurationAsync(new() { RequestId = NewId(), Text = after }, cancellation);
        if (reply.Result != ResultCode.Success && await ReadConfigurationAsync() != before)
        {
            return false;
        }

        Require(Outcome.Of("change cluster.conf", reply, TimeSpan.Zero));
        return true;
    }, cancellation);

    public async Task SetDrainAsync(string node, bool isOn) => Require(Outcome.Of(
        $"{(isOn ? "drain" : "undrain")} {node}",
        await _api.SetDrainAsync(new NodeName(node), isOn, new() { RequestId = NewId() }, DrainTimeMax, cancellation),
        DrainTimeMax));

    /// <summary>As <c>quorate arbiter accept</c>, which is refused while old leases may last.</summary>
    public async Task AcceptDatabaseAsync(int era)
    {
        CommandReply reply = await _api.AcceptArbiterAsync(new() { Era = era, RequestId = NewId() }, AcceptTimeMax, cancellation);
        Require(Outcome.Of("accept the database", reply, AcceptTimeMax), isTransient: true);
    }

    private static string NewId() => Guid.NewGuid().ToString("N");

    private static void Require(Outcome outcome, bool isTransient = false)
    {
        if (outcome.ExitCode != ExitCode.Done)
        {
            throw new SetupException(string.Join('\n', outcome.Lines)) { IsTransient = isTransient };
        }
    }
}
