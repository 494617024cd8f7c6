using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Reads and changes Patroni's keys through the JSON API of etcd 3.4 and later.</summary>
internal sealed class EtcdPatroniStore : IPatroniStore, IDisposable
{
    private const int ResponseBytesMax = 4 * 1024 * 1024;

    private readonly IReadOnlyList<Uri> _members;
    private readonly PatroniKeyJson _json;
    private readonly HttpClient _client;
    private int _member;

    public EtcdPatroniStore(QuorateOptions options, int servers)
    {
        (_members, _json, Servers) = (options.EtcdAddresses(), new(options.PatroniScope), servers);
        SocketsHttpHandler handler = new() { UseProxy = false };
        if (options.CertificateFile.Length > 0)
        {
            handler.SslOptions.LocalCertificateSelectionCallback =
                (_, _, _, _, _) => X509Certificate2.CreateFromPemFile(options.CertificateFile);
        }

        _client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = ResponseBytesMax };
    }

    public int Servers { get; }

    /// <remarks>The member's own copy, which it returns during an election too. A release compares what it depends on.</remarks>
    public Task<PatroniKeys> ReadAsync(TimeSpan timeout, CancellationToken cancellation) =>
        CallAsync("kv/range", _json.Range(isLocal: true), _json.Parse, timeout, cancellation);

    public async Task<bool> ApplyAsync(LeaderRelease release, TimeSpan timeout, CancellationToken cancellation)
    {
        string lease = await CallAsync(
            "lease/grant", new() { ["TTL"] = (long)LeaderRelease.Interval.TotalSeconds }, static granted => $"{granted["ID"]}",
            timeout, cancellation);
        JsonObject transaction = _json.Transaction(
            release.Unchanged.Select(pair => (pair.Key, pair.Value)),
            _json.Delete(PatroniKeys.LeaderKey), _json.Put(PatroniKeys.SyncKey, release.Sync),
            _json.Put(PatroniKeys.ReleasedKey, "{}", lease));
        return await CallAsync("kv/txn", transaction, static response => (bool?)response["succeeded"] == true, timeout, cancellation);
    }

    /// <summary>Reads the keys, and asks every voter but the target whether it runs.</summary>
    public async Task<ServerFacts> SurveyAsync(string target, TimeSpan timeout, CancellationToken cancellation)
    {
        PatroniKeys keys = await ReadAsync(timeout, cancellation);
        (string Name, string? Url)[] voters = await CallAsync("cluster/member/list", [], VotersOf, timeout, cancellation);
        string?[] silent = await Task.WhenAll(voters.Where(voter => voter.Name != target)
            .Select(async voter => await RespondsAsync(voter.Url, timeout, cancellation) ? null : voter.Name));
        return new(keys, [.. voters.Select(voter => voter.Name)], [.. silent.OfType<string>()]);
    }

    public void Dispose() => _client.Dispose();

    /// <summary>A member has no name and no client URL until it has started.</summary>
    private static (string Name, string? Url)[] VotersOf(JsonNode list) =>
    [
        .. list["members"]?.AsArray().OfType<JsonNode>().Where(member => (bool?)member["isLearner"] != true)
            .Select(member => ($"{member["name"] ?? member["ID"]}", (string?)member["clientURLs"]?.AsArray().FirstOrDefault())) ?? [],
    ];

    private async Task<bool> RespondsAsync(string? url, TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return Uri.TryCreate(url, UriKind.Absolute, out Uri? member)
                && await CallAsync("maintenance/status", [], static status => status["leader"] is not null, timeout, cancellation, member);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task<T> CallAsync<T>(
        string method, JsonObject request, Func<JsonNode, T> read, TimeSpan timeout, CancellationToken cancellation, Uri? member = null)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout);
        try
        {
            using StringContent body = new(request.ToJsonString());
            using HttpResponseMessage response = await _client.PostAsync(
                new Uri(member ?? _members[_member], $"/v3/{method}"), body, limit.Token);
            string text = await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(limit.Token);
            return read(JsonNode.Parse(text) ?? new JsonObject());
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested && failure
            is HttpRequestException or OperationCanceledException or JsonException or FormatException or InvalidOperationException)
        {
            _member = (_member + (member is null ? 1 : 0)) % _members.Count;
            string reason = failure is OperationCanceledException ? "no response in time" : ConnectionFailure.TextOf(failure);
            throw new IOException($"etcd: {reason}", failure);
        }
    }
}
