using System.Globalization;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Core.Repair;

/// <summary>The keys in etcd by which two standbys tell a live primary that they cannot use it (rule S16). Patroni ignores them.</summary>
/// <remarks>
/// A primary that is only slow fails its own test too. It therefore asks again after it has passed that test, and resigns only on
/// complaints that name its question. Those were observed while it worked for its own server, whatever delayed their writes.
/// </remarks>
/// <param name="Keys">From a linearizable read.</param>
/// <param name="Servers">All three.</param>
internal sealed record PrimaryComplaints(PatroniKeys Keys, string[] Servers)
{
    public const string QuestionKey = "quorate_question";

    /// <summary>Names the primary that has resigned, for <see cref="ResignationInterval"/>.</summary>
    public const string ResignedKey = "quorate_resigned";

    public static readonly TimeSpan ResignationInterval = TimeSpan.FromMinutes(10);

    /// <summary>Complaints and questions expire, because their writer may be lost.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(15);

    /// <summary>The revision of the primary's question; 0 if it has asked none.</summary>
    public long Question => Keys.RevisionOf(QuestionKey);

    /// <summary>What a standby writes if its next test fails.</summary>
    public string Complaint => string.Create(CultureInfo.InvariantCulture, $"{Keys.Leader} {Question}");

    /// <summary>False while Patroni is paused, could lose commits, or has had a resignation lately.</summary>
    public bool MayResign => Keys is { IsPaused: false, IsStrict: true } && Keys.RevisionOf(ResignedKey) == 0;

    /// <summary>True if both standbys complain about the present primary.</summary>
    public bool AreUnanimous => Complaints.All(text => text.StartsWith($"{Keys.Leader} ", StringComparison.Ordinal));

    /// <summary>True if both have done so after the question.</summary>
    public bool AreConfirmed => Question != 0 && Complaints.All(text => text == Complaint);

    public bool IsAnyOpen => Complaints.Any(text => text.Length > 0);

    private IEnumerable<string> Complaints => Servers.Where(server => server != Keys.Leader).Select(server => Keys.ValueOf(KeyOf(server)));

    public static string KeyOf(string server) => $"quorate_complaints/{server}";

    /// <summary>True from a primary's resignation until it has a successor.</summary>
    public static bool HasResigned(PatroniKeys keys) => keys.Leader is null && keys.SyncLeader == keys.ValueOf(ResignedKey);
}
