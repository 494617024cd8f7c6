using Quorate.Cli;
using Quorate.Cli.Broker;
using Quorate.Cli.Demo;
using Quorate.Cli.Faces.Clurmtabd;
using Quorate.Cli.Import;
using Quorate.Cli.Setup;

if (CommandLine.IsClientCommand(args))
{
    // As in the native client, so that every test of a command also finds JSON that depends on reflection.
    AppContext.SetSwitch("System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault", false);
    return await CommandLine.RunAsync(args);
}

return await CommandLine.RunAsync(args, Admin());

static AdminCommands Admin() => new(
    [
        ("init", InitCommand.Create),
        ("join", JoinCommand.Create),
        ("node", NodeCommand.Create),
        ("import", ImportCommand.Create),
        ("backup", BackupCommands.Backup),
        ("restore", BackupCommands.Restore),
        ("rotate", SetupCommand.Rotate),
        ("certificates", SetupCommand.CertificatesGroup),
        ("database", SetupCommand.DatabaseGroup),
        ("broker", BrokerCommand.Create),
        ("scrape-config", ScrapeConfigCommand.Create),
        ("report", ReportCommand.Create),
        ("demo", DemoCommand.Create),
    ],
    [new("clurmtabd", "Preserve the NFS client list of a mount point across failover.", ClurmtabdFace.RunAsync, HeededSignals.Restore)]);
