using Quorate.Client;
using Quorate.Client.Http;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Settings;

namespace Quorate.Machine.Service.Host;

/// <summary>The API calls of setup. They always go to this machine's cluster, whatever QUORATE_API says.</summary>
internal sealed class RunningCluster(LocalMachine machine) : IDisposable
{
    private static readonly TimeSpan AcceptTimeMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ConnectTimeMax = TimeSpan.FromSeconds(5);

    private readonly QuorateHttpClient _api = new(SecretFile.Read(MachinePaths.AddressFile).Split(','), new()
    {
        Token = SecretFile.Read(MachinePaths.TokenFile),
        Handler = new SocketsHttpHandler
        {
            UseProxy = false, ConnectTimeout = ConnectTimeMax,
            SslOptions = { CertificateChainPolicy = Certificates.TrustOnly(machine.Cluster.Authority) },
        },
    });

    public void Dispose() => _api.Dispose();

    public Task<ClusterView> ReadAsync() =>
        Retry.GetAsync<ClusterView>("a scheduler", async () => await _api.GetClusterAsync(machine.Cancellation), machine);

    public Task<ClusterView?> TryReadAsync() => _api.GetClusterAsync(machine.Cancellation).OrNullAsync();

    public Task<string> ReadConfigurationAsync() =>
        Retry.GetAsync("a scheduler", async () => (await _api.GetConfigurationAsync(null, machine.Cancellation))?.Text, machine);

    public Task AwaitOnlineAsync(string node) => AwaitAsync(node, "be online", state => state == NodeState.Online);

    public Task AwaitAsync(string node, string goal, Func<NodeState, bool> isReached) => Retry.UntilAsync(
        $"{node} to {goal}",
        async () => (await _api.GetClusterAsync(machine.Cancellation)).Nodes.Any(view => view.Name.Value == node && isReached(view.State)),
        machine);

    /// <summary>Edits the active configuration, and starts over if it was changed meanwhile.</summary>
    public Task EditAsync(Func<string, string> edit) => Retry.UntilAsync("the configuration change", async () =>
    {
        string before = await ReadConfigurationAsync();
        string after = edit(before);
        try
        {
            // A change of the nodes can cause warnings, such as an empty failover domain, and must happen anyway.
            return after == before
                || (await _api.ApplyConfigurationAsync(after, new() { IsForced = true }, machine.Cancellation)).IsSuccess;
        }
        catch (CommandFailedException refusal)
        {
            throw new SetupException($"cannot change cluster.conf: {refusal.Message}")
            {
                IsTransient = await ReadConfigurationAsync() != before,
            };
        }
    }, machine);

    public Task<CommandPreview> PreviewDrainAsync(string node) => Retry.GetAsync<CommandPreview>(
        "a scheduler",
        async () => await _api.Transport.GetAsync(
            ApiPath.Of("api/preview", ("command", "drain"), ("node", node)), ClientJson.Default.CommandPreview, machine.Cancellation),
        machine);

    /// <summary>The drain is forced, because a removal makes its own checks.</summary>
    public Task SetDrainAsync(string node, bool isOn) => isOn
        ? _api.ExecuteAsync(
            new DrainNode { RequestId = $"{Guid.NewGuid():N}", Node = new(node), IsForced = true }, null, machine.Cancellation)
        : _api.UndrainAsync(node, null, machine.Cancellation);

    /// <summary>As <c>quorate arbiter accept</c>, which is refused while old leases may last.</summary>
    public Task AcceptDatabaseAsync(int era) =>
        _api.ExecuteAsync(new AcceptArbiter { Era = era, RequestId = $"{Guid.NewGuid():N}" }, AcceptTimeMax, machine.Cancellation);
}
