using Quorate.Hosting.Access;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Asks the other replicas for their reports. It logs a refusal; a replica that is down shows in the status.</summary>
internal sealed class HttpPeers(QuorateOptions options, TimeProvider time, ILogger<HttpPeers> logger) : IPeers, IDisposable
{
    public const string Route = "/silence";

    private readonly ReplicaClient _client = new(options);
    private readonly OutageLog[] _refusals = [.. options.QuorumAddresses().Select(url => new OutageLog(logger, $"Asking {url}", time))];

    public int Count => _client.Addresses.Count;

    public async Task<PeerReport?> AskAsync(int peer, TimeSpan timeout, CancellationToken cancellation)
    {
        (PeerReport? report, Exception? refusal) =
            await _client.GetAsync<PeerReport>(_client.Addresses[peer], Route, timeout, cancellation);
        if (refusal is not null)
        {
            _refusals[peer].Failed(refusal).PeerRefuses(_client.Addresses[peer], refusal.Message);
        }
        else if (report is not null)
        {
            _refusals[peer].Succeeded();
        }

        return report;
    }

    public void Dispose() => _client.Dispose();
}
