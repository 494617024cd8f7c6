using System.Globalization;

using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Arbiter;

/// <summary>What the replicas say about the database, as lines for a person who has to decide.</summary>
internal static class ArbiterText
{
    /// <summary>What an acceptance means.</summary>
    public static readonly IReadOnlyList<string> Consequences =
    [
        "If you accept this database:",
        "  The missing commits are lost permanently. If you can restore a database that has them, do that instead.",
        "  Every node must rejoin or be fenced before services start. Check that no node runs a service unknown to this database.",
        "  The command is refused while a node that may not self-fence could still run services: one with "
        + "on_lease_loss=keep, in maintenance mode, or unreachable since the data loss.",
        "  You must repeat the lost commands, such as disable and relocate.",
    ];

    /// <summary>One line of judgement, then one for each replica.</summary>
    public static IEnumerable<string> Lines(ArbiterView view)
    {
        yield return view.IsTrusted switch
        {
            true => "No loss of committed data has been detected.",
            false => "The database LOST COMMITTED DATA (#1130). No leases are granted and services are stopped "
                + "until you run quorate arbiter accept.",
            null => "The database's state is unknown: no quorum replica has reported recently.",
        };
        foreach (ArbiterReplicaView replica in view.Replicas)
        {
            yield return $"  {replica.Replica}: database at {Point(replica.Stored)}{Seen(replica)} "
                + $"({(replica.IsTrusted ? "trusted" : "not trusted")}, reported at "
                + $"{replica.SeenAt.ToLocalTime().ToString("HH:mm:ss", CultureInfo.InvariantCulture)})";
        }
    }

    /// <summary>The era of the database that is not trusted; null when there is none.</summary>
    public static int? EraToAccept(ArbiterView view) => view.Replicas.Where(replica => !replica.IsTrusted).Max(replica => replica.Stored?.Era);

    /// <summary>How far it went back; a database counts on meanwhile, and passes the point that was seen.</summary>
    private static string Seen(ArbiterReplicaView replica) => replica switch
    {
        { Stored: { } stored, Highest: var highest } when (stored.Era, stored.Sequence).CompareTo((highest.Era, highest.Sequence)) >= 0 =>
            replica.IsTrusted ? "" : ", advanced since the loss; see #1130 in quorate events for the lost range",
        _ => $"; expected at least {Point(replica.Highest)}",
    };

    private static string Point(ArbiterPoint? point) =>
        point is null ? "an unknown position" : string.Create(CultureInfo.InvariantCulture, $"era {point.Era}, sequence {point.Sequence}");
}
