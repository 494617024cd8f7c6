using Quorate.Contracts.Views;
using Quorate.Contracts;

namespace Quorate.Machine.Service.Joining;

/// <summary>The parts of <c>quorate join --replace</c> that an ordinary join lacks. None changes cluster.conf.</summary>
internal sealed class Replacement(string node, LocalMachine machine)
{
    private const string SettingsFile = "/etc/quorate/environment";

    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromSeconds(20);

    /// <summary>On the server that admits the machine: refuses while the previous one may still work.</summary>
    public async Task CheckAsync()
    {
        ClusterRecord cluster = machine.Cluster;
        string isRunning = $"{node} is still running. Shut it down, or run there: quorate node remove {node} --force";
        bool responds = node == machine.Node || (cluster.RunsReplica(node)
            && await machine.Peers.AskAsync(node, ResponseTimeMax).OrNullAsync() is { Facts: { Exclusion: null } facts }
            && facts.Founding == cluster.Founding);
        SetupException.ThrowIfAny([responds ? isRunning : machine.Store.FindPair()?.Notice]);
        using RunningCluster running = new(machine);
        ClusterView? view = await running.TryReadAsync();
        SetupException.ThrowIfAny(
        [
            view?.Nodes.FirstOrDefault(known => known.Name.Value == node)?.State switch
            {
                _ when view?.Freshness != Freshness.Fresh => $"the cluster does not work now; see quorate status on {machine.Node}",
                NodeState.Online when view.IsMaintenance => $"{node} counts as online in maintenance mode; run quorate maintenance off",
                NodeState.Online => isRunning,
                NodeState.Lost =>
                    $"{node} is lost and may still run services. If the old machine is off, run on a server: quorate fence ack {node}",
                _ => null,
            },
        ]);
    }

    /// <summary>On a machine that stays out: sets its installation aside, but keeps the operator's settings.</summary>
    public async Task ResetAsync(SetupSteps steps)
    {
        string settings = machine.Host.Read(SettingsFile);
        await new NodeRemoval(machine.State.Node, machine).ForceAsync(steps, keepsServices: false);
        await machine.Store.WriteAsync(
            MachineLayout.When(settings.Length > 0 && !steps.IsDryRun, new GeneratedFile(SettingsFile, settings, "root")));
    }
}
