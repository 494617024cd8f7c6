using Quorate.Machine.Core;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Core.Returning;

namespace Quorate.Machine.Service.Returning;

/// <summary>Begins and ends an <see cref="Exclusion"/> of this machine. Neither deletes any data.</summary>
internal static class MachineExclusion
{
    private static readonly string[] ControlPlane =
        [.. "quorum scheduler pair amqp postgresql etcd rabbitmq".Split(' ').Select(unit => $"quorate-{unit}")];

    public static async Task BeginAsync(Exclusion exclusion, LocalMachine machine)
    {
        machine.Host.Log(LogEvent.Excluded, $"{exclusion}");
        machine.Host.Write(new(Exclusion.File, MachineJson.Write(exclusion)));
        await machine.Units.BeginStopAsync([.. ControlPlane, "quorate-node", MachineLayout.RmtabUnit]);

        // Killed, because they must hand nothing over. The node stops its services in the usual way.
        await machine.Units.KillAsync(ControlPlane);
        await machine.Units.BeginStopAsync(MachineLayout.RepairUnit);
    }

    /// <summary><c>quorate node resume</c>. The machine starts as after a boot.</summary>
    public static async Task EndAsync(SetupSteps steps, LocalMachine machine)
    {
        MachineLayout layout = machine.Layout;
        if (machine.Store.FindExclusion() is null)
        {
            machine.Host.Log(LogEvent.Progress, $"{machine.Node} does not stay out of the cluster; nothing was changed.");
            return;
        }

        Belonging now = (await Survey.TakeAsync(machine, seeksNamesake: true)).Belonging;
        MachineFacts own = now.Own with { HasServed = false };
        SetupException.ThrowIfAny([(now with { Own = own, AtBoot = own }).Decide()?.ToString()]);
        await steps.RunAsync("start the units; quorate status shows when the cluster has accepted this machine", async () =>
        {
            await machine.Units.StopAsync([BootCheck.Unit, .. ControlPlane, "quorate-node"]);
            machine.Host.Delete(
                [BootFiles.Directory, .. machine.RemovablePartsOf(PairStatus.Directory), TermStanding.ConfirmedFile, Exclusion.File]);
            await machine.Units.StartAsync(BootCheck.Unit);
            machine.Store.RequireNoExclusion();
            await machine.Units.EnableAtBootAsync(layout.Units);
            await machine.Units.BeginStartAsync(layout.Units);
        });
    }
}
