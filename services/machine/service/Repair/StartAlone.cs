using System.Net.Sockets;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Machine.Service.Returning;

namespace Quorate.Machine.Service.Repair;

/// <summary>The part of <c>fence ack --start-alone</c> that begins a <see cref="ForcedStart"/>. quorate-repair carries it out.</summary>
internal static class StartAlone
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(4);

    /// <summary>False if an ordinary acknowledgement, or that of a pair, is all that is needed.</summary>
    public static async Task<bool> RunAsync(string[] named, string warning, LocalMachine machine)
    {
        machine.Store.RequireNoExclusion();
        if (!ForcedStart.IsPossibleIn(machine.Cluster) || machine.Cluster.Secrets is null)
        {
            return false;
        }

        using (await machine.Store.LockAsync("command"))
        {
            if (await SurveyAsync(named, machine) is not { } request)
            {
                return false;
            }

            // Ends the caller's progress line.
            Console.Write(Console.IsErrorRedirected ? "" : "\n");
            SetupException.ThrowIfAny(request.Objections());
            machine.Host.Log(LogEvent.Progress, warning);
            await RepairService.WhileStoppedAsync(machine, () => BeginAsync(request, machine.Uncancelled()));
        }

        await Retry.UntilAsync(
            "this server to start (see journalctl -u quorate-repair)",
            () => Task.FromResult(machine.State.Phase is FounderPhase.Alone or FounderPhase.None), machine);
        return true;
    }

    /// <summary>Null if the cluster has a primary.</summary>
    private static async Task<StartRequest?> SurveyAsync(string[] named, LocalMachine machine)
    {
        (ClusterRecord cluster, MachineState state) = (machine.Cluster, machine.State);
        string[] asked = [.. cluster.WithWitness(cluster.JoinedServers()).Union(named.Where(name => cluster.Find(name) is not null))];
        bool[] responds = await Task.WhenAll(asked.Select(name => RespondsAsync(name, machine)));
        string[] responding = [.. asked.Where((_, index) => responds[index])];
        var servers = await Task.WhenAll(responding.Where(cluster.IsServer)
            .Select(async name => (Name: name, Probe: await DatabaseInspector.ReadAsync(name, machine))));
        if (state.Phase is FounderPhase.None or FounderPhase.Alone
            && Array.Find(servers, server => server.Probe.IsLeader).Name is { } leader
            && await new EtcdCluster(leader, machine).WorksAsync())
        {
            return null;
        }

        ClusterRecord newest = (await Survey.TakeAsync(machine)).Newest;
        return new(newest, state.Node, named)
        {
            Responding = responding,
            // A copy from the primary writes this file last.
            HasDatabase = machine.Host.Exists($"{EngineUnit.Database.Directory}/global/pg_control"),
            Positions = servers.ToDictionary(server => server.Name, server => server.Probe.Position ?? 0),
        };
    }

    /// <summary>The record comes first: after a crash between the two writes, the machine is outdated and starts nothing.</summary>
    private static async Task BeginAsync(StartRequest request, LocalMachine machine)
    {
        ClusterRecord cluster = await machine.Store.UpdateAsync(
            () => Task.FromResult(ForcedStart.Begin(request.Cluster, request.Self, request.Named, machine.Host.Time.GetUtcNow())));
        machine.Store.Save(machine.State with { Term = cluster.Term, Phase = FounderPhase.Founding });
        machine.Host.Write(new(TermStanding.ConfirmedFile, ""));
    }

    /// <summary>A machine that refuses the connection is running too.</summary>
    private static async Task<bool> RespondsAsync(string name, LocalMachine machine)
    {
        using TcpClient client = new();
        Task attempt = client.ConnectAsync(name, Ports.Quorum);
        await Task.WhenAny(attempt, machine.DelayAsync(ConnectTimeout));
        machine.Cancellation.ThrowIfCancellationRequested();
        return attempt is { IsCompletedSuccessfully: true }
            or { Exception.InnerException: SocketException { SocketErrorCode: SocketError.ConnectionRefused } };
    }
}
