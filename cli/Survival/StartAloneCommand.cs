using System.CommandLine;
using Quorate.Cli.Fence;
using Quorate.Cli.Local;
using Quorate.Cli.Repair;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Survival;

/// <summary>The part of <c>fence ack --start-alone</c> that begins a <see cref="ForcedStart"/>. quorate-repair carries it out.</summary>
internal static class StartAloneCommand
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(4);

    public static Command Create()
    {
        Argument<string[]> nodes = new("NODE") { Arity = ArgumentArity.OneOrMore };
        Command command = new(SurvivorStart.Subcommand, "For quorate fence ack: continue without these machines.") { nodes };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellation) =>
        {
            // Standard output is for the caller's result.
            Console.SetOut(Console.Error);
            bool isNeeded = true;
            int code = await SetupSteps.ReportAsync(async () => isNeeded = await RunAsync(parsed.GetRequiredValue(nodes), cancellation));
            return isNeeded ? code : SurvivorStart.NotNeeded;
        });
        return command;
    }

    /// <summary>False if an ordinary acknowledgement, or that of a pair, is all that is needed.</summary>
    private static async Task<bool> RunAsync(string[] named, CancellationToken cancellation)
    {
        if (!ForcedStart.IsPossibleIn(MachineStore.Cluster()) || MachineStore.Cluster().Secrets is null)
        {
            return false;
        }

        await using (await MachineStore.LockAsync("command", cancellation))
        {
            if (await SurveyAsync(named, cancellation) is not { } request)
            {
                return false;
            }

            // Ends the caller's progress line.
            Console.Write(Console.IsErrorRedirected ? "" : "\n");
            Preflight.Require(request.Objections());
            Console.WriteLine(SurvivorStart.Warning(named));
            await RepairService.WhileStoppedAsync(() => BeginAsync(request, CancellationToken.None));
        }

        await Retry.UntilAsync(
            "this server to start (see journalctl -u quorate-repair)",
            () => Task.FromResult(MachineStore.State().Phase is FounderPhase.Alone or FounderPhase.None), cancellation);
        return true;
    }

    /// <summary>Null if the cluster has a primary.</summary>
    private static async Task<StartRequest?> SurveyAsync(string[] named, CancellationToken cancellation)
    {
        (ClusterRecord cluster, MachineState machine) = (MachineStore.Cluster(), MachineStore.State());
        string[] asked = [.. cluster.WithWitness(cluster.JoinedServers()).Union(named.Where(name => cluster.Find(name) is not null))];
        bool[] responds = await Task.WhenAll(asked.Select(name => RespondsAsync(name, cancellation)));
        string[] responding = [.. asked.Where((_, index) => responds[index])];
        var servers = await Task.WhenAll(responding.Where(cluster.IsServer)
            .Select(async name => (Name: name, Probe: await DatabaseProbe.ReadAsync(cluster, name, cancellation))));
        if (machine.Phase is FounderPhase.None or FounderPhase.Alone
            && Array.Find(servers, server => server.Probe.IsLeader).Name is { } leader
            && await new EtcdCluster(leader, cancellation).WorksAsync())
        {
            return null;
        }

        ClusterRecord newest = await TermCheck.NewestAsync(responding.Where(cluster.RunsReplica).Except([machine.Node]), cancellation);
        return new(newest, machine.Node, named)
        {
            Responding = responding,
            // A copy from the primary writes this file last.
            HasDatabase = File.Exists($"{EngineUnit.Database.Directory}/global/pg_control"),
            Positions = servers.ToDictionary(server => server.Name, server => server.Probe.Position ?? 0),
        };
    }

    /// <summary>The record comes first: after a crash between the two writes, the machine is outdated and starts nothing.</summary>
    private static async Task BeginAsync(StartRequest request, CancellationToken cancellation)
    {
        ClusterRecord cluster = await MachineStore.UpdateAsync(
            () => Task.FromResult(ForcedStart.Begin(request.Cluster, request.Self, request.Named, DateTimeOffset.UtcNow)), cancellation);
        MachineStore.Save(MachineStore.State() with { Term = cluster.Term, Phase = FounderPhase.Founding });
        TermStanding.Confirm();
    }

    /// <summary>A machine that refuses the connection is running too.</summary>
    private static async Task<bool> RespondsAsync(string machine, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ConnectTimeout);
        (_, Reach reach) = await LocalSurvey.ProbeAsync(machine, Ports.Quorum, limit.Token);
        cancellation.ThrowIfCancellationRequested();
        return reach != Reach.Silent;
    }
}
