using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Service.Host;

/// <summary>Keeps the copies of the cluster record in step.</summary>
/// <remarks>
/// A server stores a pushed record only if it is newer than its own, and a change needs a majority. With at most three servers, one peer
/// makes a majority, so two changes cannot both succeed from one revision. A server that was down catches up in quorate-refresh.service.
/// </remarks>
internal sealed class ServerPeers(LocalMachine machine)
{
    /// <summary>The servers to ask. A machine that is not a server does not know which of them have joined.</summary>
    public string[] Others(ClusterRecord cluster) =>
    [
        .. (cluster.Secrets is null ? cluster.Servers.Except(cluster.Vacancies) : cluster.WithWitness(cluster.JoinedServers()))
            .Except([machine.Node]),
    ];

    /// <summary>A machine of another founding knows no secret of this one, and so responds only to a fetch. That fails here.</summary>
    public async Task<SetupResponse> SendAsync(string server, string action, ClusterRecord? record = null)
    {
        SetupRequest request = Request(server, action) with { Cluster = server == record?.Witness ? record.CopyFor(server) : record };
        SetupResponse response = await machine.Host.SendAsync(server, request, machine.Cancellation);
        return response.Facts?.Exclusion is { } exclusion ? throw new SetupException(exclusion.Text)
            : action == SetupRequest.Fetch && response.RequireFacts(server).Founding != machine.Cluster.Founding
                ? throw new SetupException($"{server} belongs to another founding of the cluster")
            : Checked(server, response);
    }

    /// <summary>A request from this machine, with the secret that it shows to the other.</summary>
    public SetupRequest Request(string server, string action) => new(
        action, machine.Node,
        machine.Store.FindCluster() is { } own && own.Find(machine.Node) is { } self ? own.Toward(self, server).Secret : machine.Secret);

    /// <summary>Asks the first server that responds, for a machine that is not a server.</summary>
    public async Task<SetupResponse> SendToAnyAsync(string action, Func<SetupRequest, SetupRequest> complete)
    {
        ClusterRecord own = machine.Cluster;
        SetupException failure = new("no server responds") { IsTransient = true };
        foreach (string server in Others(own).OrderBy(server => server != own.Get(machine.Node).Sponsor))
        {
            switch (await SendAsync(server, SetupRequest.Fetch).OrNullAsync())
            {
                case { KnowsIdentities: true, Cluster: not null }:
                    return await machine.Host.SendAsync(server, complete(Request(server, action)), machine.Cancellation);
                case { KnowsIdentities: false }:
                    failure = new($"install release 0.6.0 or later on {server} first");
                    break;
            }
        }

        throw failure;
    }

    /// <summary>Fetches from a machine of any founding. The response always has facts.</summary>
    public async Task<SetupResponse> AskAsync(string server, TimeSpan timeMax, bool seeksNamesake = false)
    {
        SetupRequest request = Request(server, SetupRequest.Fetch) with { SeeksNamesake = seeksNamesake };
        SetupResponse response = await machine.WithinAsync(timeMax, limit => machine.Host.SendAsync(server, request, limit));
        response.RequireFacts(server);
        return Checked(server, response);
    }

    public Task SendAsync(string server, string action, RotationStep step) =>
        machine.Host.SendAsync(server, Request(server, action) with { Step = step }, machine.Cancellation);

    /// <summary>Prints a warning and returns null if the request fails.</summary>
    public async Task<SetupResponse?> TrySendAsync(string server, string action, ClusterRecord? record = null)
    {
        try
        {
            return await SendAsync(server, action, record);
        }
        catch (SetupException failure)
        {
            machine.Host.Log(LogEvent.Warning, failure.Message);
            return null;
        }
    }

    /// <summary>The newest record, or null if this machine was removed; and the servers that responded.</summary>
    public async Task<(ClusterRecord? Newest, string[] Responders)> FetchAsync()
    {
        machine.Store.RequireNoExclusion();
        ClusterRecord own = machine.Cluster;
        string[] servers = Others(own);
        SetupResponse?[] responses = await Task.WhenAll(servers.Select(server => TrySendAsync(server, SetupRequest.Fetch)));
        SetupResponse? newest = responses.Where((_, index) => servers[index] != own.Witness).MaxBy(response => response?.Revision);
        return (newest?.Revision > own.Revision ? newest.Cluster : own, [.. servers.Where((_, index) => responses[index] is not null)]);
    }

    public async Task<ClusterRecord> RefreshAsync() => await StoreAsync((await FetchAsync()).Newest);

    /// <summary>Stores the result of <see cref="FetchAsync"/>, unless a newer record has arrived since.</summary>
    public async Task<ClusterRecord> StoreAsync(ClusterRecord? newest)
    {
        ClusterRecord fetched = newest
            ?? throw new SetupException($"this machine was removed. To clean up, run: quorate node remove {machine.Node}");
        return await machine.Store.UpdateAsync(
            () => Task.FromResult(machine.Cluster is var own && own.Revision > fetched.Revision ? own : fetched));
    }

    /// <param name="absent">A member that the change replaces, and that cannot store it.</param>
    public async Task<ClusterRecord> ChangeAsync(Func<ClusterRecord, ClusterRecord> change, string? absent = null)
    {
        await RefreshAsync();
        return await machine.Store.UpdateAsync(async () =>
        {
            ClusterRecord before = machine.Cluster;
            ClusterRecord after = change(before);
            string[] peers = after.Revision == before.Revision ? []
                : [.. Others(before).Intersect(Others(after)).Where(peer => peer != absent)];
            SetupResponse?[] stored = await Task.WhenAll(peers.Select(peer => TrySendAsync(peer, SetupRequest.Store, after)));
            return peers.Length == 0 || machine.State.Phase == FounderPhase.Alone || stored.Any(response => response is not null) ? after
                : throw new SetupException($"the change needs a second server; check {string.Join(", ", peers)}") { IsTransient = true };
        });
    }

    /// <summary>The witness only votes: it speaks under its own name, and no record is taken from it.</summary>
    private SetupResponse Checked(string server, SetupResponse response) => server != machine.Cluster.Witness ? response
        : response with { Cluster = null, Facts = response.Facts is { } facts ? facts with { Node = server } : null };
}
