using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Repair;
using Quorate.Model.Clones;

namespace Quorate.Machine.Service.Joining;

/// <summary>Removes a machine from cluster.conf, from the engines and from the cluster record, in that order.</summary>
internal sealed class NodeRemoval(string node, LocalMachine machine)
{
    private readonly MachineState _state = machine.State;

    private bool IsSelf => node == _state.Node;

    public async Task RunAsync(SetupSteps steps)
    {
        if (IsSelf && machine.Store.FindExclusion() is not null)
        {
            // The name may be in use, and the cluster must keep it.
            await ForceAsync(steps, keepsServices: false);
            return;
        }

        (ClusterRecord? cluster, string[] responders) = await machine.Peers.FetchAsync();
        if (!IsSelf)
        {
            (cluster ?? throw new SetupException("this machine was removed; run the command on a server")).RequireSecrets();
            await CheckServersAsync(cluster, responders);
            await RemoveFromConfigurationAsync(cluster, steps);
            await steps.RunAsync($"revoke the access of {node}", ForgetAsync);
            Advise(cluster);
            return;
        }

        bool isLast = cluster is { Secrets: not null, Members.Count: 1 };
        if (isLast)
        {
            await CheckIdleAsync();
        }
        else if (cluster is not null)
        {
            await CheckServersAsync(cluster, responders);
            await RemoveFromConfigurationAsync(cluster, steps);
        }

        await StopAsync(steps);
        if (cluster is not null && !isLast)
        {
            await steps.RunAsync($"revoke the access of {node}", () => machine.Peers.SendAsync(responders[0], SetupRequest.Leave));
            Advise(cluster);
        }

        await ArchiveAsync(steps);
    }

    /// <summary>For a cluster that is being dismantled or no longer exists. The other machines see an ordinary shutdown.</summary>
    public async Task ForceAsync(SetupSteps steps, bool keepsServices, bool isClusterLost = false)
    {
        SetupException.ThrowIfAny(
        [
            IsSelf ? null : $"--force resets only this machine, which is {_state.Node}",
            keepsServices ? await ServiceRelease.CheckAsync(machine, isClusterLost) : null,
        ]);
        if (keepsServices)
        {
            await steps.RunAsync("end the node and leave its services running", () => ServiceRelease.RunAsync(machine));
        }

        await StopAsync(steps);
        await ArchiveAsync(steps);
    }

    /// <summary>The part that runs on a remaining server, after the machine has stopped.</summary>
    public async Task ForgetAsync()
    {
        ClusterRecord cluster = await machine.Peers.RefreshAsync();
        await ForgetEnginesAsync();
        await BrokerUsers.DeleteAsync(cluster, node, machine);
        await machine.Peers.ChangeAsync(newest => newest.Without(node));
        if (cluster.Witness == node)
        {
            LayoutChange change = new(new(machine.Host, isDryRun: false), machine);
            await change.AdaptAsync(cluster.JoinedServers());
            await change.RestartAsync(cluster.JoinedServers());
        }
    }

    public async Task ForgetEnginesAsync()
    {
        EngineUnit[] used = MachineRole.Of(machine.Cluster, node).Engines();
        foreach (IEngine engine in IEngine.Of(machine).Reverse().IntersectBy(used, each => each.Unit))
        {
            await engine.ForgetAsync(node);
        }
    }

    private void Advise(ClusterRecord cluster)
    {
        if (LayoutWatch.OfLayout(cluster.Without(node)) is { } problem && cluster.Secrets is not null)
        {
            machine.Host.Log(LogEvent.Progress, $"{problem.Text}. {problem.Remedy}.");
        }
    }

    private Task StopAsync(SetupSteps steps) => steps.RunAsync("stop and disable all units", () => MachineCleanup.StopAsync(machine));

    private Task ArchiveAsync(SetupSteps steps)
    {
        string archive = $"/var/lib/quorate-removed-{DateTime.UtcNow:yyyyMMddHHmmss}";
        return steps.RunAsync($"move data and secrets to {archive}", () => MachineCleanup.ArchiveAsync(archive, machine));
    }

    private async Task CheckServersAsync(ClusterRecord cluster, string[] responders)
    {
        string[] servers = cluster.JoinedServers();
        bool isServer = servers.Contains(node) || cluster.Witness == node;
        string[] silent = [.. cluster.WithWitness(servers).Except([node, _state.Node, .. responders])];
        bool isNeeded = isServer && servers.Except([node]).ToArray() switch
        {
            [] => true,
            [_] when cluster.IsPair => cluster.Witness is null && machine.Store.FindPair() is not ({ IsAlone: true } or { IsArmed: true })
                && !(IsSelf && !_state.IsComplete),
            [var other] when cluster.RunsDatabase(node) && silent.Length == 0 =>
                await new EtcdCluster(other, machine).IsVoterAsync(node),
            [_] => cluster.RunsBroker(node),
            _ => false,
        };
        SetupException.ThrowIfAny(
        [
            responders.Contains(node) ? $"{node} is running; run this command on {node}" : null,
            IsSelf && !isServer && responders.Length == 0 ? "no server responds; if the cluster no longer exists, add --force" : null,
            isServer && silent.Length > 0 && (IsSelf || _state.Phase != FounderPhase.Alone)
                ? $"all other servers must be up, but {string.Join(", ", silent)} did not respond" : null,
            isNeeded && cluster.IsPair ? $"the pair cannot continue without {node} now; see quorate status" : null,
            IsSelf && servers.Length > 1 && machine.Store.FindPair() is { IsAlone: true } or { IsPeerInSync: false }
                ? $"only {node} has all data; wait until the other server has rejoined" : null,
            cluster.Witness == _state.Node && !IsSelf ? "this machine is the witness; run the command on a server" : null,
            isNeeded && !cluster.IsPair
                ? $"the control plane cannot work without {node}; a server can be removed only from three or a pair. "
                    + "To dismantle the cluster, remove each machine with --force" : null,
        ]);
    }

    private async Task CheckIdleAsync()
    {
        if (await machine.Units.ShowAsync("quorate-node") == "active" && _state.IsComplete)
        {
            using RunningCluster running = new(machine);
            SetupException.ThrowIfAny((await running.ReadAsync()).Services
                .Where(service => service.State is not (ServiceState.Stopped or ServiceState.Disabled))
                .Select(service => $"{service.Name} has no other node to move to; disable it first"));
        }
    }

    private async Task RemoveFromConfigurationAsync(ClusterRecord cluster, SetupSteps steps)
    {
        using RunningCluster running = new(machine);
        ClusterView view = await running.ReadAsync();
        if (view.Nodes.FirstOrDefault(known => known.Name.Value == node) is not { } configured)
        {
            bool isKnown = cluster.Find(node) is not null || cluster.IsServer(node);
            SetupException.ThrowIfAny([isKnown ? null : $"there is no node {node}; quorate status lists the nodes"]);
            return;
        }

        if (IsSelf && _state is { IsComplete: false, AwaitsVote: false } && configured.State == NodeState.Absent)
        {
            // Undoing an unfinished join must not delete the entry that the operator wrote, with its fence methods.
            return;
        }

        // A trial, so that an impossible edit is refused before any service moves.
        NodeEntry entry = new(node, machine);
        NodeList.Remove(await entry.ReadAsync(), node);
        bool isOnline = configured.State == NodeState.Online;
        SetupException.ThrowIfAny(
        [
            isOnline && !IsSelf ? $"{node} is running; run this command on {node}" : null,
            configured.State == NodeState.Lost ? $"{node} is lost and may still run services; fence it first" : null,
            isOnline && view.IsQuorate && view.Votes - configured.Votes < view.VotesNeeded
                ? $"the cluster would lose quorum without {node}; start or remove the offline nodes first" : null,
        ]);
        if (isOnline)
        {
            SetupException.ThrowIfAny((view.IsQuorate ? (await running.PreviewDrainAsync(node)).Simulation.Services : [])
                .Where(service => service is { Action: "stop", Name.Type: not CloneMember.CloneType })
                .Select(service => $"{service.Name} would stop ({service.Reason}); let it run elsewhere, or disable it first"));
            await steps.RunAsync($"move the services off {node} and stop it", () => StopNodeAsync(running, view.IsQuorate));
        }
        else if (configured.IsDrained)
        {
            await steps.RunAsync($"end the drain of {node}", () => running.SetDrainAsync(node, isOn: false));
        }

        await steps.RunAsync(
            $"remove {node} from cluster.conf, with its fence methods and failover domain entries (join --replace would keep them)",
            () => entry.EditAsync(EntryEdit.Remove));
    }

    private async Task StopNodeAsync(RunningCluster running, bool isQuorate)
    {
        if (isQuorate)
        {
            await running.SetDrainAsync(node, isOn: true);
        }

        await machine.Units.DisableAsync("quorate-node");
        await running.AwaitAsync(node, "leave", state => state is NodeState.Left or NodeState.Fenced);
        if (isQuorate)
        {
            // A later machine of this name would inherit the drain.
            await running.SetDrainAsync(node, isOn: false);
        }
    }
}
