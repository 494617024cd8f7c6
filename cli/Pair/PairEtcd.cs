using System.Diagnostics;
using System.Text.Json.Nodes;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;
using Quorate.Quorum.Core.Pair;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Service.Pair;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Cli.Pair;

/// <summary>Controls this server's etcd member through its unit and its JSON API.</summary>
internal sealed class PairEtcd(PairNames names, Func<TimeSpan> timeout) : IPairEtcd, IDisposable
{
    private static readonly PatroniKeyJson Json = new("quorate");
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StartPoll = TimeSpan.FromMilliseconds(20);

    private readonly HttpClient _client = EngineApi.CreateClient(StartTimeMax);

    private static EngineUnit Unit => EngineUnit.Etcd;

    public async Task<EtcdReading?> ReadAsync(CancellationToken cancellation)
    {
        try
        {
            JsonNode[] members = await MembersAsync(cancellation);
            PatroniKeys keys = Json.Parse(await CallAsync("kv/range", Json.Range(isLocal: false), cancellation));
            ILookup<bool, string> byRole = members.ToLookup(EtcdCluster.IsLearner, NameOf);
            return new([.. byRole[false]], [.. byRole[true]], keys);
        }
        catch (Exception failure) when (SetupException.IsExpected(failure))
        {
            return null;
        }
    }

    public Task ChangeAsync(KeyChange change, CancellationToken cancellation) => CallAsync(
        "kv/txn", Json.Transaction(change.Unchanged, change.Values.Select(entry => Json.Put(entry.Key, entry.Value))), cancellation);

    public Task AddLearnerAsync(CancellationToken cancellation) => CallAsync(
        "cluster/member/add", new() { ["peerURLs"] = new JsonArray(EtcdCluster.PeerUrl(names.Peer)), ["isLearner"] = true }, cancellation);

    public async Task PromoteLearnerAsync(CancellationToken cancellation)
    {
        foreach (JsonNode learner in (await MembersAsync(cancellation)).Where(EtcdCluster.IsLearner))
        {
            try
            {
                await CallAsync("cluster/member/promote", new() { ["ID"] = (string?)learner["ID"] }, cancellation);
            }
            catch (IOException refusal) when (refusal.Message.Contains("in sync with leader", StringComparison.Ordinal))
            {
                // The learner is still catching up. The loop asks again after its next reading.
            }
        }
    }

    public async Task StartAsync(CancellationToken cancellation)
    {
        await WriteBootstrapAsync([names.Self, names.Peer], "existing", "", cancellation);
        await Unit.StartAsync(cancellation);
    }

    public Task StopAsync(CancellationToken cancellation) => Unit.KillAsync(cancellation);

    public Task DeleteAsync(CancellationToken cancellation) => DeleteMemberAsync(cancellation);

    public static async Task DeleteMemberAsync(CancellationToken cancellation)
    {
        await Unit.KillAsync(cancellation);

        // Without this file, the unit does not start at the next boot.
        File.Delete(EtcdCluster.BootstrapFile);
        if (Directory.Exists(Unit.Directory))
        {
            Directory.Delete(Unit.Directory, recursive: true);
        }
    }

    public async Task FoundAsync(long term, KeyChange keys, CancellationToken cancellation)
    {
        // A new token gives a new cluster id, so that the peer's old member cannot take part.
        await WriteBootstrapAsync([names.Self], "new", $"ETCD_INITIAL_CLUSTER_TOKEN={term}-{Guid.NewGuid():N}\n", cancellation);
        await Unit.StartAsync(cancellation);
        for (Stopwatch waited = Stopwatch.StartNew(); ; await Task.Delay(StartPoll, cancellation))
        {
            try
            {
                await ChangeAsync(keys, cancellation);
                break;
            }
            catch (Exception failure) when (SetupException.IsExpected(failure) && waited.Elapsed < StartTimeMax)
            {
                // It is still starting.
            }
        }

        // A member that later loses its data must not found a cluster without keys.
        await WriteBootstrapAsync([names.Self, names.Peer], "existing", "", cancellation);
    }

    public void Dispose() => _client.Dispose();

    private static Task WriteBootstrapAsync(string[] servers, string state, string more, CancellationToken cancellation) =>
        EtcdCluster.WriteBootstrapAsync(
            string.Join(',', servers.Select(server => $"{server}={EtcdCluster.PeerUrl(server)}")), state, cancellation, more);

    /// <summary>A learner has no name until it has started.</summary>
    private string NameOf(JsonNode member) =>
        new[] { names.Self, names.Peer }.FirstOrDefault(server => EtcdCluster.PeerUrl(server) == EtcdCluster.UrlOf(member))
        ?? EtcdCluster.UrlOf(member);

    private async Task<JsonNode[]> MembersAsync(CancellationToken cancellation) =>
        EngineApi.Items((await CallAsync("cluster/member/list", [], cancellation))["members"]);

    private async Task<JsonNode> CallAsync(string method, JsonObject body, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(timeout());
        try
        {
            return JsonNode.Parse(await EngineApi.RequestAsync(
                _client, HttpMethod.Post, $"https://127.0.0.1:{Ports.Etcd}/v3/{method}", body, limit.Token)) ?? new JsonObject();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new SetupException("etcd did not respond in time");
        }
    }
}
