using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Executor.Service.Leases;

internal interface IQuorumEndpoints
{
    /// <summary>Sends one heartbeat to every replica at once and gives each answer as it comes.</summary>
    /// <param name="heartbeat">What to send.</param>
    /// <param name="timeout">How long to wait for each.</param>
    /// <param name="answered">Called for every answer, from any thread.</param>
    /// <returns>One sentence for each replica that gave none.</returns>
    Task<IReadOnlyList<string>> SendAsync(
        NodeHeartbeat heartbeat, TimeSpan timeout, Action<HeartbeatAnswer> answered, CancellationToken cancellation);

    /// <summary>Waits at every server for the end of an incarnation. Each list is passed on as it arrives, from any thread.</summary>
    Task AwaitEndAsync(EndedIncarnation owner, TimeSpan timeout, Action<EndedIncarnation[]> responded, CancellationToken cancellation);

    /// <summary>Has a witness among the replicas run its <see cref="ConnectionCheck"/>. A silent one reports nothing.</summary>
    Task<BlockedConnection[]> CheckConnectionsAsync(CancellationToken cancellation);
}

/// <summary>The second path of heartbeats: HTTP straight to every quorum replica, so that a broker's restart costs no lease.</summary>
internal sealed class QuorumEndpoints(QuorateOptions options) : IQuorumEndpoints, IDisposable
{
    private const string Route = "/heartbeats";

    private readonly ReplicaClient _client = new(options);
    private readonly WitnessVotes _votes = new();

    public async Task<IReadOnlyList<string>> SendAsync(
        NodeHeartbeat heartbeat, TimeSpan timeout, Action<HeartbeatAnswer> answered, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        WitnessVotes.Round round = _votes.Begin(heartbeat, answered);
        string?[] problems = await Task.WhenAll(
            _client.Addresses.Select(address => address == _client.Witness ? AskWitnessAsync(heartbeat) : AskServerAsync(address)));
        cancellation.ThrowIfCancellationRequested();
        return [.. problems.OfType<string>()];

        async Task<string?> AskServerAsync(Uri server)
        {
            (HeartbeatAnswer? answer, string? problem) = await AskAsync(server, heartbeat, limit.Token);
            if (answer is not null && round.TakeOfServer(answer) is { } request)
            {
                await AskWitnessAsync(request);
            }

            return problem;
        }

        async Task<string?> AskWitnessAsync(NodeHeartbeat request)
        {
            (HeartbeatAnswer? answer, string? problem) =
                _client.Witness is { } witness ? await AskAsync(witness, request, limit.Token) : default;
            if (answer is not null)
            {
                round.TakeOfWitness(answer);
            }

            return problem;
        }
    }

    public async Task<BlockedConnection[]> CheckConnectionsAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ConnectionCheck.TimeMax + TimeSpan.FromSeconds(1));
        return _client.Witness is { } witness ? await ListAsync<BlockedConnection>(witness, ConnectionCheck.Route, null, limit.Token) : [];
    }

    public async Task AwaitEndAsync(
        EndedIncarnation owner, TimeSpan timeout, Action<EndedIncarnation[]> responded, CancellationToken cancellation)
    {
        // Slightly longer than the replica waits, because a request that times out costs the next one a TLS handshake.
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout * 1.25);
        await Task.WhenAll(_client.Servers.Select(async server =>
            responded(await ListAsync<EndedIncarnation>(server, EndedIncarnation.Route, owner, limit.Token))));
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    /// <summary>Empty if the replica does not respond.</summary>
    private async Task<T[]> ListAsync<T>(Uri replica, string route, object? body, CancellationToken limit) =>
        [.. ((await _client.SendAsync<T[]>(replica, route, body, limit)).Body ?? []).OfType<T>()];

    private async Task<(HeartbeatAnswer? Answer, string? Problem)> AskAsync(Uri replica, NodeHeartbeat heartbeat, CancellationToken limit)
    {
        (HeartbeatAnswer? answer, string? problem, _) = await _client.SendAsync<HeartbeatAnswer>(replica, Route, heartbeat, limit);
        return answer is null || (answer.Node == heartbeat.Node && answer.Incarnation == heartbeat.Incarnation)
            ? (answer, problem) : (null, $"{replica} responded for another node or incarnation");
    }
}
