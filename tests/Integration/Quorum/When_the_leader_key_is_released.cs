using System.Net.Http.Json;
using System.Text;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Drivers;
using Quorate.Quorum.Service.Peers;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S16")]
public sealed class When_the_leader_key_is_released : IAsyncLifetime
{
    private const string Sync = """{"leader":"a","sync_standby":"b"}""";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-etcd-").FullName;
    private readonly int _port = FreePort.Find();
    private ServerProcess? _etcd;

    private string Url => $"http://127.0.0.1:{_port}";

    public async Task InitializeAsync()
    {
        string peer = $"http://127.0.0.1:{FreePort.Find()}";
        _etcd = ServerProcess.Start(
            _directory,
            $"etcd --listen-client-urls {Url} --advertise-client-urls {Url} --listen-peer-urls {peer} "
            + $"--initial-advertise-peer-urls {peer} --initial-cluster default={peer}",
            "kill -KILL $server", new Dictionary<string, string>());
        await _etcd.ListensAsync(_port, Timeout);
        await PutAsync("quorate/config", """{"synchronous_mode":true}""");
        await PutAsync("quorate/members/a", """{"conn_url":"postgres://a:5432/postgres"}""");
        await PutAsync("quorate/leader", "a");
        await PutAsync("quorate/sync", Sync);
        await PutAsync("quorate2/leader", "other");
    }

    public async Task DisposeAsync()
    {
        await (_etcd?.DisposeAsync() ?? ValueTask.CompletedTask);
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Etcd_applies_it_only_to_unchanged_keys_and_only_once()
    {
        using EtcdPatroniStore store = new(new QuorateOptions { EtcdUrls = $"http://127.0.0.1:{FreePort.Find()},{Url}" }, servers: 2);
        await Assert.ThrowsAsync<IOException>(() => store.ReadAsync(Timeout, default));
        LeaderRelease outdated = Decide(await store.ReadAsync(Timeout, default));
        await PutAsync("quorate/sync", Sync);
        PatroniKeys before = await store.ReadAsync(Timeout, default);

        Assert.False(await store.ApplyAsync(outdated, Timeout, default));
        Assert.True(await store.ApplyAsync(Decide(before), Timeout, default));
        Assert.False(await store.ApplyAsync(Decide(before), Timeout, default));

        PatroniKeys after = await store.ReadAsync(Timeout, default);
        Assert.Equal(["config", "members/a", "sync"], after.All.Keys.Except([PatroniKeys.ReleasedKey]));
        Assert.Equal(Sync, after.All["sync"].Value);
        Assert.True(after.RevisionOf("sync") > before.RevisionOf("sync"));
    }

    [Fact]
    public async Task A_watch_reports_the_change_and_fails_with_its_member()
    {
        using HttpMessageInvoker http = new(new SocketsHttpHandler { UseProxy = false });
        using SemaphoreSlim reports = new(0);
        Task watching = new EtcdClient(http, new(Url), Timeout, TimeProvider.System, default).WatchAsync(() => reports.Release());
        Assert.True(await reports.WaitAsync(Timeout));

        await PutAsync("quorate/leader", "b");

        Assert.True(await reports.WaitAsync(Timeout));
        await _etcd!.DisposeAsync(); // set in InitializeAsync
        _etcd = null;
        await Assert.ThrowsAnyAsync<IOException>(() => watching.WaitAsync(Timeout));
    }

    private static LeaderRelease Decide(PatroniKeys keys) => Assert.IsType<LeaderRelease>(LeaderRelease.Decide(keys, "a:5432", 2).Release);

    private async Task PutAsync(string key, string value)
    {
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false });
        using HttpResponseMessage response = await client.PostAsJsonAsync(
            $"{Url}/v3/kv/put", new { key = Encoding.UTF8.GetBytes($"/service/{key}"), value = Encoding.UTF8.GetBytes(value) });
        response.EnsureSuccessStatusCode();
    }
}
