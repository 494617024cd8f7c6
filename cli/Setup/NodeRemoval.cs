using Quorate.Cli.Fence;
using Quorate.Cli.Repair;
using Quorate.Cli.Survival;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Setup;

/// <summary>Removes a machine from cluster.conf, from the engines and from the cluster record, in that order.</summary>
internal sealed class NodeRemoval(string node, CancellationToken cancellation)
{
    private readonly ServerPeers _peers = new(cancellation);
    private readonly MachineState _machine = MachineStore.State();

    private bool IsSelf => node == _machine.Node;

    public async Task RunAsync(SetupSteps steps)
    {
        (ClusterRecord? cluster, string[] responders) = await _peers.FetchAsync();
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
            await steps.RunAsync($"revoke the access of {node}", () => _peers.SendAsync(responders[0], SetupRequest.Leave));
            Advise(cluster);
        }

        await ArchiveAsync(steps);
    }

    /// <summary>For a cluster that is being dismantled or no longer exists. The other machines see an ordinary shutdown.</summary>
    public async Task ForceAsync(SetupSteps steps, bool keepsServices)
    {
        Preflight.Require(
        [
            IsSelf ? null : $"--force resets only this machine, which is {_machine.Node}",
            keepsServices ? await ServiceRelease.CheckAsync(cancellation) : null,
        ]);
        if (keepsServices)
        {
            await steps.RunAsync("end the node and leave its services running", () => ServiceRelease.RunAsync(cancellation));
        }

        await StopAsync(steps);
        await ArchiveAsync(steps);
    }

    /// <summary>The part that runs on a remaining server, after the machine has stopped.</summary>
    public async Task ForgetAsync()
    {
        ClusterRecord cluster = await _peers.RefreshAsync();
        if (cluster.RunsBroker(node) && !cluster.IsPair)
        {
            await new RabbitCluster(cancellation).RemoveAsync(node);
        }

        if (cluster.RunsEtcd(node))
        {
            // A server of a pair has resigned or was fenced, so this only waits until the other one is alone.
            await new EtcdCluster(_machine.Node, cancellation).RemoveAsync(node, isGone: cluster.IsPairWithoutWitness);
        }

        await BrokerAccounts.DeleteAsync(cluster, node, cancellation);
        await _peers.ChangeAsync(newest => newest.Without(node));
        if (cluster.Witness == node)
        {
            LayoutChange change = new(_machine.Node, new(isDryRun: false), cancellation);
            await change.AdaptAsync(cluster.JoinedServers());
            await change.RestartAsync(cluster.JoinedServers());
        }
    }

    private void Advise(ClusterRecord cluster)
    {
        if (LayoutWatch.OfLayout(cluster.Without(node)) is { } problem && cluster.Secrets is not null)
        {
            Console.WriteLine($"{problem.Text}. {problem.Remedy}.");
        }
    }

    private Task StopAsync(SetupSteps steps) => steps.RunAsync("stop and disable all units", () => MachineCleanup.StopAsync(cancellation));

    private Task ArchiveAsync(SetupSteps steps)
    {
        string archive = $"/var/lib/quorate-removed-{DateTime.UtcNow:yyyyMMddHHmmss}";
        return steps.RunAsync($"move data and secrets to {archive}", () => MachineCleanup.ArchiveAsync(archive, cancellation));
    }

    private async Task CheckServersAsync(ClusterRecord cluster, string[] responders)
    {
        string[] servers = cluster.JoinedServers();
        bool isServer = servers.Contains(node) || cluster.Witness == node;
        string[] silent = [.. cluster.WithWitness(servers).Except([node, _machine.Node, .. responders])];
        bool isNeeded = isServer && servers.Except([node]).ToArray() switch
        {
            [] => true,
            [_] when cluster.IsPair => cluster.Witness is null && PairStatus.Read() is not ({ IsAlone: true } or { IsArmed: true })
                && !(IsSelf && !_machine.IsComplete),
            [var other] when cluster.RunsDatabase(node) && silent.Length == 0 =>
                await new EtcdCluster(other, cancellation).IsVoterAsync(node),
            [_] => cluster.RunsBroker(node),
            _ => false,
        };
        Preflight.Require(
        [
            responders.Contains(node) ? $"{node} is running; run this command on {node}" : null,
            IsSelf && !isServer && responders.Length == 0 ? "no server responds; if the cluster no longer exists, add --force" : null,
            isServer && silent.Length > 0 && (IsSelf || _machine.Phase != FounderPhase.Alone)
                ? $"all other servers must be up, but {string.Join(", ", silent)} did not respond" : null,
            isNeeded && cluster.IsPair ? $"the pair cannot continue without {node} now; see quorate status" : null,
            IsSelf && servers.Length > 1 && PairStatus.Read() is { IsAlone: true } or { IsPeerInSync: false }
                ? $"only {node} has all data; wait until the other server has rejoined" : null,
            cluster.Witness == _machine.Node && !IsSelf ? "this machine is the witness; run the command on a server" : null,
            isNeeded && !cluster.IsPair
                ? $"the control plane cannot work without {node}; a server can be removed only from three or a pair. "
                    + "To dismantle the cluster, remove each machine with --force" : null,
        ]);
    }

    private async Task CheckIdleAsync()
    {
        string state = await SystemProgram.RunAsync(["systemctl", "show", "--value", "-p", "ActiveState", "quorate-node"], cancellation);
        if (state.Trim() == "active" && _machine.IsComplete)
        {
            using RunningCluster running = new(cancellation);
            Preflight.Require((await running.ReadAsync()).Services
                .Where(service => service.State is not (ServiceState.Stopped or ServiceState.Disabled))
                .Select(service => $"{service.Name} has no other node to move to; disable it first"));
        }
    }

    private async Task RemoveFromConfigurationAsync(ClusterRecord cluster, SetupSteps steps)
    {
        using RunningCluster running = new(cancellation);
        ClusterView view = await running.ReadAsync();
        if (view.Nodes.FirstOrDefault(known => known.Name.Value == node) is not { } configured)
        {
            bool isKnown = cluster.Find(node) is not null || cluster.IsServer(node);
            Preflight.Require([isKnown ? null : $"there is no node {node}; quorate status lists the nodes"]);
            return;
        }

        if (IsSelf && _machine is { IsComplete: false, AwaitsVote: false } && configured.State == NodeState.Absent)
        {
            // Undoing an unfinished join must not delete the entry that the operator wrote, with its fence methods.
            return;
        }

        // A trial, so that an impossible edit is refused before any service moves.
        NodeList.Remove(await running.ReadConfigurationAsync(), node);
        bool isOnline = configured.State == NodeState.Online;
        Preflight.Require(
        [
            isOnline && !IsSelf ? $"{node} is running; run this command on {node}" : null,
            configured.State == NodeState.Lost ? $"{node} is lost and may still run services; fence it first" : null,
            isOnline && view.IsQuorate && view.Votes - configured.Votes < view.VotesNeeded
                ? $"the cluster would lose quorum without {node}; start or remove the offline nodes first" : null,
        ]);
        if (isOnline)
        {
            await steps.RunAsync($"move the services off {node} and stop it", () => StopNodeAsync(running, view.IsQuorate));
        }

        await steps.RunAsync(
            $"remove {node} from cluster.conf, with its fence methods and failover domain entries",
            () => running.EditAsync(text => NodeList.Remove(text, node)));
    }

    private async Task StopNodeAsync(RunningCluster running, bool isQuorate)
    {
        if (isQuorate)
        {
            await running.SetDrainAsync(node, isOn: true);
        }

        await SystemProgram.RunAsync(["systemctl", "disable", "--now", "quorate-node"], cancellation);
        await running.AwaitAsync(node, "leave", state => state is NodeState.Left or NodeState.Fenced);
        if (isQuorate)
        {
            // A later machine of this name would inherit the drain.
            await running.SetDrainAsync(node, isOn: false);
        }
    }
}
