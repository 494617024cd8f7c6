namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Gives up what this server did alone while another one was started on an operator's word.</summary>
internal static class DivergedCopy
{
    private static readonly string[] Replicas = ["quorate-quorum", "quorate-scheduler"];

    /// <summary>Sets this server's database aside, so that Patroni copies the other. Safe to repeat.</summary>
    /// <remarks>Patroni cannot rewind it, because both servers may have taken the same timeline number.</remarks>
    /// <param name="mayHaveContinued">That database may have started services since the boot. They are stopped.</param>
    public static async Task DiscardAsync(bool mayHaveContinued, LocalMachine machine)
    {
        // Killed, because they must send nothing more from the old database.
        await machine.Units.KillAsync([.. Replicas, EngineUnit.Database.Name]);
        await machine.Units.StopAsync([.. Replicas, EngineUnit.Database.Name]);
        await (mayHaveContinued ? machine.Units.RestartIfRunningAsync("quorate-node") : Task.CompletedTask);
        await EngineUnit.Database.ClearAsync(machine);
        machine.Host.Delete(MachinePaths.PositionFile);
        await EngineUnit.Database.StartAsync(machine);
        await machine.Units.BeginStartAsync([.. Replicas]);
    }
}
