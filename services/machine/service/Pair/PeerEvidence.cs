using System.Text.Json;
using Quorate.Machine.Core.Pair;
using Quorate.Model.Configuration;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Service.Pair;

/// <summary>This server's copy of the <see cref="FenceEvidence"/> of its peer. A file keeps it for a boot without the database.</summary>
internal sealed class PeerEvidence(string peer, LocalMachine machine)
{
    private const string Copy = $"{PairMachine.StateDirectory}/fence-evidence.json";

    private const string Query = """
        SELECT COALESCE((SELECT devices FROM quorum_fence_evidence WHERE node = @peer), ''),
            EXISTS (SELECT 1 FROM quorum_fence JOIN quorum_lease USING (node, incarnation), quorum_state
                WHERE node = @peer AND is_drill <> 0 AND is_current = 1 AND jsonb_exists(drained::jsonb, node))
        """;

    private string _text = machine.Host.Read(Copy);
    private bool _isDrill;

    /// <summary>The query has its own statement, because it fails until a quorum replica of this release has added the table.</summary>
    public async Task RefreshAsync(string database)
    {
        if (await machine.QueryAsync(database, Query, ("peer", peer)).OrNullAsync() is [[string text, bool isDrill]])
        {
            (bool isChanged, _text, _isDrill) = (text != _text, text, isDrill);
            if (isChanged)
            {
                machine.Host.Write(new(Copy, text, "root"));
            }
        }
    }

    public PeerFencing Restrict(PeerFencing fencing, ClusterNode? node)
    {
        try
        {
            return node is null ? fencing : fencing with { Methods = FenceEvidence.Parse(_text).Restrict(node, fencing.Methods, _isDrill) };
        }
        catch (JsonException failure)
        {
            machine.Host.Log(LogEvent.Warning, $"{Copy} is damaged; {peer} is not fenced until the database responds: {failure.Message}");
            return PeerFencing.None;
        }
    }
}
