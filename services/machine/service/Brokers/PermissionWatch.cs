using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Host;

namespace Quorate.Machine.Service.Brokers;

/// <summary>Takes from the broker's users what only 0.5.0 needed, once the last machine has been upgraded.</summary>
internal static class PermissionWatch
{
    private const string DoneFile = $"{MachinePaths.SetupDirectory}/broker-limited";

    /// <summary>Records whether anything is left to do. Nothing is on a server that is set up after the upgrade.</summary>
    public static void Note(ClusterRecord cluster, LocalMachine machine)
    {
        if (cluster.Identities == IdentityStep.Enforced && cluster.IsServer(machine.Node))
        {
            machine.Host.Write(new(DoneFile, ""));
        }
        else
        {
            machine.Host.Delete(DoneFile);
        }
    }

    public static async Task CheckAsync(LocalMachine machine)
    {
        if (machine.Cluster is { Identities: IdentityStep.Enforced } cluster && cluster.IsServer(machine.Node)
            && !machine.Host.Exists(DoneFile) && !EngineUnit.Broker.IsSuspended(machine))
        {
            await BrokerUsers.ImportAsync(cluster, machine);
            // An open channel keeps the permissions that it has used. Each rmtab service now reconnects, with its node's login.
            await BrokerUsers.DeleteAsync(cluster, "", machine, BusParty.Rmtab);
            Note(cluster, machine);
        }
    }
}
