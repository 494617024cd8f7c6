using Quorate.Machine.Core.Brokers;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Brokers;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Joining;

/// <summary><c>quorate broker separate</c>. This server's broker is the last to leave the cluster, and so keeps all messages.</summary>
internal sealed class BrokerSeparation(SetupSteps steps, LocalMachine machine)
{
    public async Task RunAsync()
    {
        ClusterRecord cluster = await machine.Peers.RefreshAsync();
        cluster.RequireSecrets();
        if (cluster.WithStandbyBrokers().IsPair || machine.State.Layout == MachineLayout.ProxiesKey)
        {
            // An earlier run may have ended before these steps.
            await (cluster.HasBrokerProxies ? VerifyAsync() : Task.CompletedTask);
            machine.Host.Log(LogEvent.Progress, "The brokers are already independent.");
            return;
        }

        string[] servers = [.. cluster.JoinedServers().OrderBy(server => server == machine.Node)];
        SetupException.ThrowIfAny(await Task.WhenAll(servers.Select(FindObstacleAsync)));

        // The change cannot be undone, so it does not begin with a broker that could not complete it.
        await (cluster.HasBrokerCluster ? BrokerInspector.RequireAsync(machine) : Task.CompletedTask);
        await (cluster.HasStandbyBrokers ? Task.CompletedTask : steps.RunAsync("save the users, queues and bindings", async () =>
        {
            await Retry.UntilAsync("RabbitMQ", () => new DefinitionWatch(machine).TryCopyAsync(), machine);
            await machine.Peers.ChangeAsync(newest => newest.WithStandbyBrokers());
        }));
        await new LayoutChange(steps, machine).AdaptAsync(servers);
        await steps.RunAsync(
            $"make the broker on {machine.Node} active", () => Retry.UntilAsync("the active broker", TryActivateAsync, machine));
        await VerifyAsync();
        if (!steps.IsDryRun)
        {
            machine.Host.Log(LogEvent.Progress, "The brokers are independent. A machine's processes write less after their next restart.");
        }
    }

    private async Task VerifyAsync()
    {
        await using BrokerProbe front = new(machine.Node, machine) { IsPublic = true };
        await steps.RunAsync("send a test message to the active broker", () => Retry.UntilAsync(
            "the active broker",
            async () => await front.TestAsync(machine.Cancellation, countsConsumers: false) == BrokerState.Works, machine));

        // The first comparison would undo a deletion that precedes it.
        LastComparison last = new(machine);
        await steps.RunAsync("wait until changes to users and queues are copied", () => Retry.UntilAsync(
            MachineLayout.RepairUnit, async () => last.Find(await last.ReadRunAsync()) is not null, machine));
    }

    private async Task<string?> FindObstacleAsync(string server)
    {
        await using BrokerRepair brokers = new(machine);
        return !(await machine.Peers.SendAsync(server, SetupRequest.Fetch)).KnowsProxies
            ? $"RabbitMQ on {server} has no key of its own; run there: quorate node refresh --restart"
            : machine.Cluster.HasBrokerCluster && !await brokers.WorksAsync(server)
            ? $"RabbitMQ on {server} does not work; repeat this command when quorate doctor reports no lost redundancy"
            : await NetworkChecks.CheckPortAsync(server, Ports.AmqpDirect, isTls: false, machine.Cancellation, mayBeClosed: true);
    }

    private async Task<bool> TryActivateAsync()
    {
        EtcdCluster etcd = new(machine.Node, machine) { Scope = BrokerChoice.Scope };
        BrokerChoice choice = new(await etcd.Client.ReadAsync(), machine.Cluster.JoinedServers());
        if (choice.Active != machine.Node && await etcd.TryChangeAsync(choice.Activate(machine.Node)) && choice.Active is { } other)
        {
            machine.Host.Log(LogEvent.Progress, $"The broker on {other} was active meanwhile. The messages that it received remain there.");
        }

        return choice.Active == machine.Node && machine.Store.FindActiveBroker() == machine.Node;
    }
}
