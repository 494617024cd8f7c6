using System.Globalization;

namespace Quorate.Machine.Core.Repair;

/// <summary>Judges a server's disk by etcd's histogram of flush times, which costs no flush of its own.</summary>
/// <param name="Slow">The slow flushes since etcd started; null before the first reading.</param>
/// <param name="Rounds">The successive readings that found several new ones.</param>
/// <param name="LastSlowAt">When the disk was last too slow.</param>
internal sealed record FlushHistory(double? Slow = null, int Rounds = 0, DateTimeOffset? LastSlowAt = null)
{
    private const string Bucket = "etcd_disk_wal_fsync_duration_seconds_bucket{le=";
    private const int SlowPerRoundMin = 2;
    private const int RoundsMin = 2;

    /// <summary>Until the next day, so that an operator learns of a nightly backup.</summary>
    private static readonly TimeSpan NoteTime = TimeSpan.FromHours(24);

    /// <param name="metrics">etcd's, in the text format of Prometheus.</param>
    /// <param name="limit">A flush is slow if it exceeds the last bucket within this time.</param>
    /// <param name="now">The time of the reading.</param>
    public FlushHistory After(string metrics, TimeSpan limit, DateTimeOffset now)
    {
        (double Bound, double Count)[] buckets = [.. metrics.Split('\n').Where(line => line.StartsWith(Bucket, StringComparison.Ordinal))
            .Select(line => (Number(line.Split('"')[1]), Number(line.Split(' ')[^1])))];
        double slow = buckets.LastOrDefault().Count - buckets.LastOrDefault(bucket => bucket.Bound <= limit.TotalSeconds).Count;
        int rounds = slow - Slow >= SlowPerRoundMin ? Rounds + 1 : 0;
        return new(slow, rounds, rounds >= RoundsMin ? now : now - LastSlowAt < NoteTime ? LastSlowAt : null);
    }

    public ServerProblem? ProblemOf(string server) => LastSlowAt is not { } last ? null : new(
        "flush", Rounds >= RoundsMin ? ServerProblem.Warning : ServerProblem.Note,
        Rounds >= RoundsMin ? $"The disk of {server} flushes too slowly for the lease, which delays commands and recovery"
            : $"The disk of {server} flushed too slowly for the lease until {last:u}",
        "Give /var/lib/quorate-* a disk of its own, limit the other writers, or raise <totem token>");

    private static double Number(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out double number) ? number : double.PositiveInfinity;
}
