using System.CommandLine;
using System.Net;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Backups;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate backup</c> and <c>quorate restore</c>.</summary>
internal static class BackupCommands
{
    private static readonly Argument<string> Archive = new("FILE") { Description = "The backup." };

    public static Command Backup() => SetupCommand.Define(
        new("backup", "Write the configuration, history and secrets to one file. Run it on a server.") { Archive },
        (parsed, steps, machine) => new ClusterBackup(steps, machine).SaveAsync(Path.GetFullPath(parsed.GetRequiredValue(Archive))),
        changesMachine: false);

    public static Command Restore()
    {
        Option<string?> node = new("--node") { Description = "This machine's node name. Default: its host name.", HelpName = "NAME" };
        Option<IPAddress?> address = SetupCommand.AddressOption();
        Command command =
            new("restore", "Create the cluster of a backup, as init does, and adopt running services.") { Archive, node, address };
        return SetupCommand.Define(command, async (parsed, steps, machine) =>
        {
            ClusterRecord saved = await new ClusterBackup(steps, machine)
                .RestoreAsync(parsed.GetRequiredValue(Archive), parsed.GetValue(node), parsed.GetValue(address));
            if (!steps.IsDryRun)
            {
                InitCommand.PrintJoin(adopts: true, steps, machine);
                Console.Write(saved.Witness is null ? "" : $"\nJoin {saved.Witness} last, with --witness instead of --adopt.\n");
            }
        });
    }
}
