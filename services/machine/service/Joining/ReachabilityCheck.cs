using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Returning;

namespace Quorate.Machine.Service.Joining;

/// <summary>Runs on a joining server or witness. Its engines can join through outgoing connections alone, so they prove nothing.</summary>
internal sealed class ReachabilityCheck(string node, LocalMachine machine)
{
    /// <summary>Has the servers look its name up again, and verifies that they then reach this machine.</summary>
    public async Task RunAsync()
    {
        await machine.Units.StartAsync(BootCheck.Unit);
        await Task.WhenAll(
            machine.Peers.Others(machine.Cluster).Select(other => machine.Peers.TrySendAsync(other, SetupRequest.CheckAddress)));
        Belonging found = (await Survey.TakeAsync(machine, seeksNamesake: true)).Belonging;
        if (found.Fellows.FirstOrDefault(other => other is { Boot: not null, KnowsSender: true } && other.NamesakeBoot != found.Own.Boot)
            is { } misled)
        {
            throw new SetupException($"{misled.Node} does not reach this machine as {node}:{Ports.Setup}. "
                + $"Correct the address of {node} in DNS or in /etc/hosts of every machine, and check the firewall");
        }

        string[] nodes = [.. machine.Cluster.Members.Select(member => member.Name).Where(name => !machine.Cluster.RunsReplica(name))];
        if (nodes.Length > 0 && machine.Cluster.Get(node).IsReplacement)
        {
            machine.Host.Log(
                LogEvent.Progress,
                $"Action required: if the address of {node} has changed, run on {string.Join(", ", nodes)}: quorate node refresh");
        }
    }
}
