using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Service.Peers;

namespace Quorate.Tests.Integration.Quorum;

[Trait("Rule", "S16")]
public sealed class When_etcd_writes_slowly
{
    [Fact]
    public async Task Attempts_to_release_the_leader_key_wait_longer_until_the_primary_responds()
    {
        SilentStore store = new();
        LeaderReleaser releaser = new(store, new(QuorumTiming.For(TimeSpan.FromSeconds(3))), NullLogger<LeaderReleaser>.Instance);

        foreach (string? lost in Enumerable.Repeat("a:5432", 7).Append(null).Append("a:5432"))
        {
            await releaser.ReviewAsync(lost, default);
        }

        Assert.Equal([600, 600, 1200, 1800, 2400, 3000, 3000, 600], store.Timeouts);
    }

    private sealed class SilentStore : IPatroniStore
    {
        private static readonly Dictionary<string, StoredKey> Keys = new()
        {
            ["config"] = new("""{"synchronous_mode":true}""", 1),
            ["members/a"] = new("""{"conn_url":"postgres://a:5432/postgres"}""", 2),
            ["leader"] = new("a", 3),
            ["sync"] = new("""{"leader":"a","sync_standby":"b"}""", 4),
        };

        public List<double> Timeouts { get; } = [];

        public int Servers => 2;

        public Task<PatroniKeys> ReadAsync(TimeSpan timeout, CancellationToken cancellation) =>
            Task.FromResult(new PatroniKeys(Keys.ToImmutableSortedDictionary(StringComparer.Ordinal)));

        public Task<bool> ApplyAsync(LeaderRelease release, TimeSpan timeout, CancellationToken cancellation)
        {
            Timeouts.Add(timeout.TotalMilliseconds);
            throw new IOException("etcd: no response in time");
        }
    }
}
