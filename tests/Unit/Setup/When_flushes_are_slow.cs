using Quorate.Machine.Core.Repair;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_flushes_are_slow
{
    /// <summary>The numbers are etcd's count of slow flushes, read ten hours apart.</summary>
    [Theory]
    [InlineData(null, 50, 50, 50)]
    [InlineData(null, 0, 9, 9, 10, 11)]
    [InlineData("warning", 0, 2, 4)]
    [InlineData("note", 0, 2, 4, 0, 0)]
    [InlineData(null, 0, 2, 4, 4, 4, 4)]
    public void Lasting_slowness_is_a_warning_and_then_a_note_for_a_day(string? severity, params int[] slow)
    {
        FlushHistory history = slow.Index().Aggregate(new FlushHistory(), (before, round) => before.After(
            $$"""
            etcd_disk_wal_fsync_duration_seconds_bucket{le="0.256"} 7
            etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"} 1e+06
            etcd_disk_wal_fsync_duration_seconds_bucket{le="1.024"} {{1_000_000 + round.Item}}
            etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} {{1_000_000 + round.Item}}
            """, TimeSpan.FromSeconds(0.6), DateTimeOffset.UnixEpoch.AddHours(10 * round.Index)));

        Assert.Equal(severity, history.ProblemOf("a")?.Severity);
    }
}
