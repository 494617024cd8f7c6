using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Reports the settings that <c>patronictl edit-config</c> has accepted, and that quorate-patroni withholds.</summary>
internal sealed class IgnoredSettingsWatch(LocalMachine machine)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private const int NamedMax = 5;
    private const int PathCharactersMax = 80;

    private string[] _ignored = [];

    /// <summary>The configuration of which Patroni was last found to ignore nothing.</summary>
    private string? _accepted;

    public ServerProblem? Problem { get; private set; }

    public async Task CheckAsync()
    {
        string[] before = _ignored;
        _ignored = machine.Cluster is var cluster && cluster.DistrustsEtcd() && cluster.RunsDatabase(machine.Node) ? await FindAsync() : [];

        // Patroni sees any change a little later. A name can come from the witness.
        string[] names = [.. _ignored.Intersect(before).Take(NamedMax).Select(path => string.Concat(
            path.Take(PathCharactersMax).Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' ? letter : '?')))];
        Problem = names.Length == 0 ? null : new(
            "settings", ServerProblem.Warning,
            $"Patroni on {machine.Node} ignores {string.Join(", ", names)}, because a witness could change that in etcd",
            "Set it with ALTER SYSTEM on each server, and remove it with patronictl edit-config");
    }

    /// <summary>Empty while etcd or Patroni is down, which other checks report.</summary>
    private async Task<string[]> FindAsync()
    {
        try
        {
            if ((await EtcdCluster.OfPatroni(machine).TryReadAsync())?.All.GetValueOrDefault(PatroniKeys.ConfigKey).Value is not { } text
                || text == _accepted || JsonNode.Parse(text) is not JsonObject stored
                || await EngineApi.ProbeAsync(PatroniCluster.Url(machine.Node, "config"), machine) is not { } seen)
            {
                return [];
            }

            string[] ignored = [.. PatroniSettings.FindIgnored(stored, seen)];
            _accepted = ignored.Length == 0 && !machine.Alarm.IsRaised ? text : null;
            return ignored;
        }
        catch (Exception malformed) when (malformed is JsonException or ArgumentException)
        {
            return [];
        }
    }
}
