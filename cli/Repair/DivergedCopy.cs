using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Gives up what this server did alone while another one was started on an operator's word.</summary>
internal static class DivergedCopy
{
    private const string PositionFile = "/var/lib/quorate-quorum/arbiter.json";

    private static readonly string[] Replicas = ["quorate-quorum", "quorate-scheduler"];

    /// <summary>Sets this server's database aside, so that Patroni copies the other. Safe to repeat.</summary>
    /// <remarks>Patroni cannot rewind it, because both servers may have taken the same timeline number.</remarks>
    /// <param name="mayHaveContinued">That database may have started services since the boot. They are stopped.</param>
    /// <param name="cancellation">Ends the programs.</param>
    public static async Task DiscardAsync(bool mayHaveContinued, CancellationToken cancellation)
    {
        // Killed, because they must send nothing more from the old database.
        await SystemProgram.TryRunAsync(["systemctl", "kill", "--signal=KILL", .. Replicas, EngineUnit.Database.Name], cancellation);
        await SystemProgram.RunAsync(["systemctl", "stop", .. Replicas, EngineUnit.Database.Name], cancellation);
        await (mayHaveContinued ? SystemProgram.RunAsync(["systemctl", "try-restart", "quorate-node"], cancellation) : Task.CompletedTask);
        await EngineUnit.Database.ClearAsync(cancellation);
        await SystemProgram.RunAsync(["rm", "-f", PositionFile], cancellation);
        await EngineUnit.Database.StartAsync(cancellation);
        await SystemProgram.RunAsync(["systemctl", "start", "--no-block", .. Replicas], cancellation);
    }
}
