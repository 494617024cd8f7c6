using System.Security.Cryptography.X509Certificates;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Drivers;

namespace Quorate.Quorum.Service.Peers;

/// <summary>Reads and changes Patroni's keys through the JSON API of etcd 3.4 and later.</summary>
internal sealed class EtcdPatroniStore : IPatroniStore, IDisposable
{
    private const int ResponseBytesMax = 4 * 1024 * 1024;

    private readonly IReadOnlyList<Uri> _members;
    private readonly string _scope;
    private readonly HttpClient _client;
    private int _member;

    public EtcdPatroniStore(QuorateOptions options, int servers)
    {
        (_members, _scope, Servers) = (options.EtcdAddresses(), options.PatroniScope, servers);
        SocketsHttpHandler handler = Outbound.CreateHandler();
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
        CallAsync(etcd => etcd.ReadAsync(isLocal: true), timeout, cancellation);

    public Task<bool> ApplyAsync(LeaderRelease release, TimeSpan timeout, CancellationToken cancellation) => CallAsync(
        async etcd => await etcd.TryCommitAsync(
            release.Unchanged.Select(pair => (pair.Key, pair.Value)),
            etcd.Delete(PatroniKeys.LeaderKey),
            etcd.Put(PatroniKeys.SyncKey, release.Sync),
            etcd.Put(PatroniKeys.ReleasedKey, "{}", await etcd.GrantLeaseAsync(LeaderRelease.Interval))),
        timeout, cancellation);

    /// <summary>Reads the keys, and asks every voter but the target whether it runs.</summary>
    public async Task<ServerFacts> SurveyAsync(string target, TimeSpan timeout, CancellationToken cancellation)
    {
        PatroniKeys keys = await ReadAsync(timeout, cancellation);
        (string Name, string? Url)[] voters = [.. (await CallAsync(etcd => etcd.ListAsync(), timeout, cancellation))
            .Where(member => !member.IsLearner).Select(member => (member.Name ?? member.Id, member.ClientUrl))];
        string?[] silent = await Task.WhenAll(voters.Where(voter => voter.Name != target)
            .Select(async voter => await RespondsAsync(voter.Url, timeout, cancellation) ? null : voter.Name));
        return new(keys, [.. voters.Select(voter => voter.Name)], [.. silent.OfType<string>()]);
    }

    public void Dispose() => _client.Dispose();

    private async Task<bool> RespondsAsync(string? url, TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return Uri.TryCreate(url, UriKind.Absolute, out Uri? member)
                && await CallAsync(etcd => etcd.HasLeaderAsync(), timeout, cancellation, member);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private async Task<T> CallAsync<T>(Func<EtcdClient, Task<T>> call, TimeSpan timeout, CancellationToken cancellation, Uri? member = null)
    {
        try
        {
            return await call(new(_client, member ?? _members[_member], timeout, TimeProvider.System, cancellation) { Scope = _scope });
        }
        catch (IOException) when (member is null)
        {
            _member = (_member + 1) % _members.Count;
            throw;
        }
    }
}
