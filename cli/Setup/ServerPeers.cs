using Quorate.Cli.Survival;

namespace Quorate.Cli.Setup;

/// <summary>Keeps the copies of the cluster record in step.</summary>
/// <remarks>
/// A server stores a pushed record only if it is newer than its own, and a change needs a majority. With at most three servers, one peer
/// makes a majority, so two changes cannot both succeed from one revision. A server that was down catches up in quorate-refresh.service.
/// </remarks>
internal sealed class ServerPeers(CancellationToken cancellation)
{
    private readonly MachineState _machine = MachineStore.State();

    /// <summary>The servers to ask. A machine that is not a server does not know which of them have joined.</summary>
    public string[] Others(ClusterRecord cluster) =>
    [
        .. (cluster.Secrets is null ? cluster.Servers.Except(cluster.Vacancies) : cluster.WithWitness(cluster.JoinedServers()))
            .Except([_machine.Node]),
    ];

    public Task<SetupResponse> SendAsync(string server, string action, ClusterRecord? record = null) => SetupChannel.SendAsync(
        new(server, Ports.Setup), SetupChannel.Trusting(MachineStore.Cluster(), server),
        new SetupRequest(action, _machine.Node, _machine.Secret) { Cluster = record }, cancellation);

    /// <summary>Prints a warning and returns null if the request fails.</summary>
    public async Task<SetupResponse?> TrySendAsync(string server, string action, ClusterRecord? record = null)
    {
        try
        {
            return await SendAsync(server, action, record);
        }
        catch (SetupException failure)
        {
            await Console.Error.WriteLineAsync($"quorate: warning: {failure.Message}");
            return null;
        }
    }

    /// <summary>The newest record, or null if this machine was removed; and the servers that responded.</summary>
    public async Task<(ClusterRecord? Newest, string[] Responders)> FetchAsync()
    {
        ClusterRecord own = MachineStore.Cluster();
        string[] servers = Others(own);
        SetupResponse?[] responses = await Task.WhenAll(servers.Select(server => TrySendAsync(server, SetupRequest.Fetch)));
        SetupResponse? newest = responses.MaxBy(response => response?.Revision);
        return (newest?.Revision > own.Revision ? newest.Cluster : own, [.. servers.Where((_, index) => responses[index] is not null)]);
    }

    public async Task<ClusterRecord> RefreshAsync() => await StoreAsync((await FetchAsync()).Newest);

    /// <summary>Stores the result of <see cref="FetchAsync"/>, unless a newer record has arrived since.</summary>
    public async Task<ClusterRecord> StoreAsync(ClusterRecord? newest)
    {
        ClusterRecord fetched = newest
            ?? throw new SetupException($"this machine was removed. To clean up, run: quorate node remove {_machine.Node}");
        return await MachineStore.UpdateAsync(
            () => Task.FromResult(MachineStore.Cluster() is var own && own.Revision > fetched.Revision ? own : fetched), cancellation);
    }

    public async Task<ClusterRecord> ChangeAsync(Func<ClusterRecord, ClusterRecord> change)
    {
        await RefreshAsync();
        return await MachineStore.UpdateAsync(async () =>
        {
            ClusterRecord before = MachineStore.Cluster();
            ClusterRecord after = change(before);
            string[] peers = after.Revision == before.Revision ? [] : [.. Others(before).Intersect(Others(after))];
            SetupResponse?[] stored = await Task.WhenAll(peers.Select(peer => TrySendAsync(peer, SetupRequest.Store, after)));
            return peers.Length == 0 || _machine.Phase == FounderPhase.Alone || stored.Any(response => response is not null) ? after
                : throw new SetupException($"the change needs a second server; check {string.Join(", ", peers)}") { IsTransient = true };
        }, cancellation);
    }
}
