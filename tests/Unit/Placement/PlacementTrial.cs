using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Tests.Unit.Placement;

/// <summary>Starts the cluster of a seed, plays random events, and has the oracles judge the outcome of each.</summary>
internal sealed class PlacementTrial
{
    private const int EventsMax = 4;

    private readonly int _seed;
    private readonly Random _random;

    public PlacementTrial(int seed)
    {
        (_seed, _random) = (seed, new(seed));
        Cluster = new(_random);
        Played = new(Cluster);
    }

    public GeneratedCluster Cluster { get; }

    public PlayedCluster Played { get; }

    public IEnumerable<(string Event, int[] Places, string[] Faults)> Play()
    {
        for (int step = 0; step <= EventsMax; step++)
        {
            int[] before = Played.Places;
            Played.Log.Clear();
            Event next = step == 0 ? new("start", new PlacementEvent.QuorumFormed()) : NextEvent();

            // With odd seeds, operations take different times. A forecast assumes that they all take the same.
            int[]? predicted = _seed % 4 == 0 && next.Cause is not null ? Played.Predict(next.Cause) : null;
            bool rests = Played.Settle(next.Cause, (name, round) => _seed % 2 == 1 && (name.Value[^1] + round + _seed) % 3 > 0);
            int[] after = Played.Places;
            bool hasForgotten = next.Cause is PlacementEvent.ConfigurationChanged && Cluster.Services.Exists(service =>
                service.Bans.Count != (Played[service].Bans?.Count ?? 0)
                || service.IsDisabled != (Played[service].State == ServiceState.Disabled));
            Cluster.Services.ForEach(service => service.IsDisabled = Played[service].State == ServiceState.Disabled);
            PlacementOracle oracle = new(Cluster, before, after, next.Requested);
            IEnumerable<string?> faults = !rests ? ["restless: the services do not come to rest"] :
            [
                oracle.Illegal(), oracle.Stranded(), oracle.Avoidable(), next.MayStopServices ? null : oracle.Lost(),
                hasForgotten ? "renamed: a ban or the state is gone" : null,
                predicted?.SequenceEqual(after) == false ? $"forecast: [{string.Join(' ', predicted)}]" : null,
                .. oracle.Waiting.Select(service =>
                    new ReasonOracle(Cluster, after, service).Judge(IncompleteServices.StatusReason(Played[service]))),
            ];
            yield return (next.Text, after, [.. faults.OfType<string>()]);
        }
    }

    private Event NextEvent()
    {
        (GeneratedService service, int index) = (_random.GetItems(Cluster.Written, 1)[0], _random.Next(Cluster.Nodes.Length));
        (GeneratedNode node, NodeName name) = (Cluster.Nodes[index], new(Cluster.Nodes[index].Name));
        switch (_random.Next(12))
        {
            case < 4 when !node.IsUp || Cluster.Nodes.Count(other => other.IsUp) > 1:
                node.IsUp = !node.IsUp;
                return Changed(node, node.IsUp ? "return" : "lose");
            case < 6:
                node.IsDrained = !node.IsDrained;
                return Changed(node, node.IsDrained ? "drain" : "undrain");
            case 6 or 7:
                Played.Command(service, CommandKind.Ban, name);
                service.Bans.UnionWith(Played[service].Bans?.Exists(ban => ban.Node == name) == true ? [index] : []);
                return new($"ban {service.Name} {name}");
            case 8:
                Played.Command(service, CommandKind.Restart);
                return new($"restart {service.Name}");
            case 9:
                Played.Command(service, CommandKind.Relocate, name);
                return new($"relocate {service.Name} {name}", Requested: service);
            case 10:
                Played.Command(service, service.IsDisabled ? CommandKind.Enable : CommandKind.Disable);
                return new($"{(service.IsDisabled ? "enable" : "disable")} {service.Name}");
            default:
                service.Name = service.Name.Replace(":", ":x");
                Played.Configure();
                return new($"rename to {service.Name}", new PlacementEvent.ConfigurationChanged());
        }
    }

    private Event Changed(GeneratedNode node, string verb)
    {
        Played.UpdateMembership();
        return node is { IsUp: true, IsDrained: false }
            ? new($"{verb} {node.Name}", new PlacementEvent.NodeChanged([new(node.Name)], []))
            : new($"{verb} {node.Name}", new PlacementEvent.NodeChanged([], [new(node.Name)]), MayStopServices: true);
    }

    private sealed record Event(
        string Text, PlacementEvent? Cause = null, bool MayStopServices = false, GeneratedService? Requested = null);
}
