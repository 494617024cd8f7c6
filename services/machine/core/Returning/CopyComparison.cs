using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Core.Returning;

/// <summary>Decides which database becomes the primary when etcd would allow one that has not been in use since its boot.</summary>
/// <remarks>etcd names the servers that had every commit. It does not know that a disk was replaced with an earlier image of it.</remarks>
/// <param name="Self">That server.</param>
/// <param name="Keys">From a linearizable read.</param>
/// <param name="Acknowledged">The latest position that any machine has reported as committed.</param>
/// <param name="Copies">The end of each server's database; null while it is unknown.</param>
internal sealed record CopyComparison(
    string Self, PatroniKeys Keys, CommitPosition Acknowledged, IReadOnlyDictionary<string, CommitPosition?> Copies)
{
    public bool IsBehind => Copies[Self] < Acknowledged;

    /// <summary>Null while a database that cannot be read may be the newest.</summary>
    /// <remarks>If even the newest lacks commits, they were only on the disk that was replaced. The replicas then raise #1130.</remarks>
    public string? Newest => Copies[Self] is null ? null
        : !IsBehind ? Self
        : Unknown.Length == 0 || (Copies[Furthest] >= Acknowledged && IsInSync(Keys, Furthest)) ? Furthest
        : null;

    public Diagnosis Problem => Newest is { } newest
        ? new($"has an older copy of the database than {newest}, as after the rollback of a disk")
        {
            Advice = $"It is copied from {newest}. If {newest} is lost, switch it off, and run on {Self}: {StartAlone([newest])}",
        }
        : new($"lacks acknowledged commits, as after the rollback of a disk, and waits for the copy on {string.Join(" and ", Unknown)}")
        {
            Advice = $"Start the database there. To give up those commits, switch it off, and run on {Self}: {StartAlone(Unknown)}",
        };

    private string[] Unknown => [.. Copies.Where(copy => copy.Value is null).Select(copy => copy.Key).Order(StringComparer.Ordinal)];

    private string Furthest => Copies.MaxBy(copy => (copy.Value, copy.Key == Self)).Key;

    /// <summary>True if the server has the leader key, or may be the only one that can take it.</summary>
    public static bool IsDue(PatroniKeys keys, string server) => keys.Leader == server || (keys.Leader is null && IsInSync(keys, server));

    private static bool IsInSync(PatroniKeys keys, string server) => new EtcdReading([], [], keys).IsInSync(server);

    private static string StartAlone(string[] nodes) => $"quorate fence ack {string.Join(' ', nodes)} --start-alone";
}
