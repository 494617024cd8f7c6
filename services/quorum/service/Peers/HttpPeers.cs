using Quorate.Hosting.Access;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Asks the other replicas for their reports. It logs a refusal; a replica that is down shows in the status.</summary>
internal sealed class HttpPeers(QuorateOptions options, TimeProvider time, ILogger<HttpPeers> logger) : IPeers, IDisposable
{
    public const string Route = "/silence";

    private readonly ReplicaClient _client = new(options, PeerJson.Default);
    private readonly Dictionary<Uri, OutageLog> _refusals =
        options.QuorumAddresses().Distinct().ToDictionary(url => url, url => new OutageLog(logger, $"Asking {url}", time));

    public int Count => _client.Addresses.Count;

    public bool HasWitness => _client.Witness is not null;

    public async Task<PeerReport?> AskAsync(int peer, Briefing? briefing, TimeSpan timeout, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        Uri address = _client.Addresses[peer];
        ReplicaResponse<PeerReport> response = await _client.SendAsync<PeerReport>(address, Route, briefing, limit.Token);
        if (briefing is not null && response.Body is null)
        {
            // Until an upgrade from 0.5.0 is complete, the witness reads the database and takes no briefing.
            response = await _client.SendAsync<PeerReport>(address, Route, body: null, limit.Token) is { Body: not null } plain
                ? plain : response;
        }

        if (response is { IsRefused: true, Problem: { } refusal })
        {
            _refusals[address].Failed(refusal).PeerRefuses(refusal);
        }
        else if (response.Body is not null)
        {
            _refusals[address].Succeeded();
        }

        return response.Body;
    }

    public void Dispose() => _client.Dispose();
}
