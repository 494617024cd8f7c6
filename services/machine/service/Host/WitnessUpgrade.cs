namespace Quorate.Machine.Service.Host;

/// <summary>Takes the database and the configuration from a witness that release 0.5.0 set up.</summary>
internal static class WitnessUpgrade
{
    private const string DatabaseFile = $"{MachineFiles.SecretsDirectory}/database";

    /// <summary>Call it after the replica's new settings are written.</summary>
    public static async Task CompleteAsync(LocalMachine machine)
    {
        if (!machine.Host.Exists(DatabaseFile))
        {
            return;
        }

        // The join has kept any earlier file beside it, with the time appended.
        string directory = Path.GetDirectoryName(MachinePaths.ClusterConf) ?? "";
        string[] copies = Directory.Exists(directory) ? Directory.GetFiles(directory, "cluster.conf.20*") : [];
        machine.Host.Delete(
        [
            MachinePaths.ClusterConf, MachinePaths.ConfigurationCopies, $"{MachineFiles.SecretsDirectory}/quorum-token",
            .. copies.Where(copy => Path.GetExtension(copy) is [_, _, ..] time && time[1..].All(char.IsAsciiDigit)),
        ]);
        await machine.Units.BeginRestartIfRunningAsync("quorate-quorum");

        // Last, so that an interrupted change is repeated.
        machine.Host.Delete(DatabaseFile);
    }
}
