using Quorate.Machine.Core.Pair;
using Quorate.Model.Fencing;

namespace Quorate.Machine.Service.Pair;

/// <summary>Reads from the fence log how long the two servers' devices take to cut the power.</summary>
internal sealed class OffTimes(PairNames names, LocalMachine machine)
{
    /// <summary>Only a device's last ten power-offs count, so that one slow day does not delay every takeover for ever.</summary>
    private const string Query = """
        SELECT node, device, agent, MAX(duration_milliseconds)
        FROM (SELECT node, device, agent, duration_milliseconds,
                ROW_NUMBER() OVER (PARTITION BY node, device, agent ORDER BY at DESC) AS age
            FROM quorum_fence_attempt WHERE action IN ('off', 'reboot') AND outcome = 'done') AS offs
        WHERE age <= 10 GROUP BY node, device, agent
        """;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(10);

    private Dictionary<(string Node, string Device, string Agent), long>? _milliseconds;
    private Moment? _sinceRead;

    public async Task RefreshAsync(string database)
    {
        if (!(_sinceRead?.Elapsed < ReadInterval) && await machine.QueryAsync(database, Query).OrNullAsync() is { } rows)
        {
            _milliseconds = rows.ToDictionary(row => ($"{row[0]}", $"{row[1]}", $"{row[2]}"), row => (long?)row[3] ?? 0);
            _sinceRead = machine.Mark();
        }
    }

    public PeerFencing Complete(PeerFencing fencing) => _milliseconds is not { } known ? fencing : fencing with
    {
        NeededTurnSeconds = Math.Max(SecondsFor(names.Peer, fencing.Methods, known), SecondsFor(names.Self, fencing.RivalMethods, known)),
    };

    private static int SecondsFor(string node, IEnumerable<FenceMethod> methods, Dictionary<(string, string, string), long> known) =>
        FenceTurns.SecondsFor(methods, device => TimeSpan.FromMilliseconds(known.GetValueOrDefault((node, device.Name, device.Agent))));
}
