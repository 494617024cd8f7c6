using System.Net;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Returning;

namespace Quorate.Machine.Service.Joining;

/// <summary>Brings this machine up to date with the cluster record and the installed release.</summary>
internal static class MachineRefresh
{
    /// <summary><c>quorate node refresh</c>.</summary>
    public static async Task RunAsync(bool restarts, SetupSteps steps, LocalMachine machine, bool isForced = false)
    {
        machine.Store.RequireNoExclusion();
        if (restarts && !isForced)
        {
            await Daemons.CheckRestartAsync(machine);
        }

        await steps.RunAsync("update settings and credentials", async () =>
        {
            await HostsFile.RefreshAsync(machine.Cluster, machine);
            await UpdateServerAsync(await machine.Peers.RefreshAsync(), adapts: true, machine);
        });
        // A broker that cannot join the others yet gets the permissions when it does.
        if (machine.Cluster is var cluster && cluster.IsServer(machine.Node) && !EngineUnit.Broker.IsSuspended(machine))
        {
            await steps.RunAsync("update the broker's permissions", () => BrokerUsers.ImportAsync(cluster, machine));
        }

        if (restarts)
        {
            await new EngineRestart(steps, machine).RunAsync();
            await steps.RunAsync("restart the daemons", () => Daemons.RestartAsync(machine));
        }

        await (steps.IsDryRun ? Task.CompletedTask : IdentityChange.TakePartAsync(machine));
    }

    /// <summary>Every hour: fetches missed changes, and renews the certificates if they are due.</summary>
    public static async Task MaintainAsync(LocalMachine machine)
    {
        await HostsFile.RefreshAsync(machine.Cluster, machine);
        bool isInChange = machine.Store.IsLayoutChanging();
        (Belonging found, ClusterRecord newest) = await Survey.TakeAsync(machine);
        if (machine.Store.FindExclusion() is null && (found with { Foreign = [] }).Decide() is { } exclusion)
        {
            await MachineExclusion.BeginAsync(exclusion, machine);
        }

        if (machine.Store.FindExclusion()?.Kind == Exclusion.Removed && machine.Cluster.RunsReplica(machine.Node))
        {
            // A server that was removed while it was down still has the passwords.
            await MachineCleanup.StopAsync(machine);
        }

        if (machine.Store.FindExclusion() is null)
        {
            await UpdateServerAsync(await machine.Peers.StoreAsync(newest), adapts: !isInChange, machine);
            await IdentityChange.TakePartAsync(machine);
        }
    }

    /// <summary><c>quorate node refresh --address</c>. The processes read it at their start.</summary>
    /// <param name="address">Null for <c>--all-addresses</c>.</param>
    public static async Task BindAsync(IPAddress? address, SetupSteps steps, LocalMachine machine)
    {
        await (steps.IsDryRun ? Task.CompletedTask : HostsFile.RefreshAsync(machine.Cluster, machine));
        SetupException.ThrowIfAny([await NetworkChecks.CheckOwnAddressAsync(machine.Layout.Role, address, machine.Cancellation)]);
        string[] peers = machine.Cluster.RunsReplica(machine.Node) ? machine.Peers.Others(machine.Cluster) : [];
        await (address is null ? Task.CompletedTask : Task.WhenAll(peers.Select(peer => CheckAddressAsync(peer, address, machine))));
        string change = address is null ? "listen on all addresses" : $"set the address {address}";
        await steps.RunAsync($"{change}; reboot this machine to complete the change", async () =>
        {
            machine.Store.Save(
                machine.State with { Address = address?.ToString(), IsAddressFound = false, KeepsAllAddresses = address is null });
            await machine.Store.RegenerateAsync();
            if (address is null)
            {
                machine.Host.Delete(MachineFiles.SocketDropIn);
                await machine.Units.ReadFilesAsync();
            }

            // systemd closes a socket whose address has changed.
            await machine.Units.RestartIfRunningAsync("quorate-setup.socket");
        });
    }

    /// <summary>A server that does not respond is no obstacle, because the previous addresses may no longer work.</summary>
    private static async Task CheckAddressAsync(string server, IPAddress address, LocalMachine machine)
    {
        try
        {
            SetupRequest request = machine.Peers.Request(server, SetupRequest.CheckAddress) with { Address = address.ToString() };
            await machine.Host.SendAsync(server, request, machine.Cancellation);
        }
        catch (SetupException failure) when (failure.IsTransient)
        {
            machine.Host.Log(LogEvent.Warning, $"make sure that {server} resolves {machine.Node} to {address}: {failure.Message}");
        }
    }

    /// <summary>Starts the repair service, which a server of an earlier release lacks, and saves what a repair cannot derive.</summary>
    private static async Task UpdateServerAsync(ClusterRecord cluster, bool adapts, LocalMachine machine)
    {
        await CertificateRenewal.RenewIfDueAsync(machine);
        await (machine.State.IsComplete ? ListenAddress.ReviewAsync(machine) : Task.CompletedTask);
        MachineState state = machine.State;
        if (cluster.IsServer(state.Node) && state.IsComplete && !await machine.Units.IsEnabledAsync(MachineLayout.RepairUnit))
        {
            await machine.Units.EnableAsync(MachineLayout.RepairUnit);
        }

        // Completes a change of the layout that this server missed.
        if (adapts && cluster.IsServer(state.Node) && state.IsComplete && state.Layout != machine.Layout.Key)
        {
            await LayoutChange.ApplyAsync(machine);
        }

        if (cluster.RunsBroker(state.Node))
        {
            await OperatorDefinitions.SaveAsync(machine);
        }

        try
        {
            await (cluster.RunsDatabase(state.Node) ? ReaderRestrictions.ApplyAsync(machine) : Task.CompletedTask);
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            // A refresh must work while this server's database is down, and runs again within an hour.
        }
    }
}
