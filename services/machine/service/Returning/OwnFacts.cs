using Quorate.Machine.Core;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Returning;

/// <summary>Reads this machine's <see cref="MachineFacts"/>.</summary>
internal static class OwnFacts
{
    /// <summary>Shorter than the sender waits.</summary>
    private static readonly TimeSpan NamesakeTimeMax = TimeSpan.FromSeconds(8);

    public static MachineFacts Read(LocalMachine machine)
    {
        (ClusterRecord cluster, IHost host) = (machine.Cluster, machine.Host);
        return new(machine.Node)
        {
            Founding = cluster.Founding,
            Revision = cluster.Revision,
            Boot = host.Read(BootFiles.Id),
            IsEstablished = cluster.JoinedServers().Length > 1,
            HasServed = cluster.IsServer(machine.Node) && host.Exists(BootFiles.Id) && !host.Exists(BootFiles.Uncompared),
            LacksDatabase = DatabasePrograms.DataVersion(machine) is null,
            Acknowledged = ReadAcknowledged(host),
            AcknowledgedAt = host.WrittenAt(MachinePaths.PositionFile),
            Resumptions = new Resumptions(machine).Read(),
            Exclusion = machine.Store.FindExclusion(),
        };
    }

    /// <summary>The facts for another machine.</summary>
    public static async Task<MachineFacts> ReadAsync(SetupRequest request, bool isMember, LocalMachine machine) => Read(machine) with
    {
        KnowsSender = isMember,
        HasNamesake = machine.Cluster.Find(request.Node) is not null,
        NamesakeBoot = isMember && request.SeeksNamesake && machine.Cluster.RunsReplica(request.Node)
            && await machine.Peers.AskAsync(request.Node, NamesakeTimeMax).OrNullAsync() is { Facts: { Exclusion: null } namesake }
            ? namesake.Boot : null,
    };

    private static CommitPosition ReadAcknowledged(IHost host)
    {
        try
        {
            return MachineJson.Read<CommitPosition>(host.Read(MachinePaths.PositionFile));
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            // A node has no such file, and a replica reports a damaged one.
            return default;
        }
    }
}
