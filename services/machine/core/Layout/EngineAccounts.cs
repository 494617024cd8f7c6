namespace Quorate.Machine.Core.Layout;

/// <summary>Each engine runs as the user that has the name of its unit, with a key of its own.</summary>
internal static class EngineAccounts
{
    /// <summary>While it exists, the system user postgres is a superuser of the cluster database.</summary>
    public const string GrantFile = $"{MachinePaths.SetupDirectory}/postgres-granted";

    /// <summary>True for an engine that an earlier release set up with the distribution's user, until its drop-in is written.</summary>
    public static bool IsShared(EngineUnit engine, Func<string, string> read) =>
        read(engine.CertificateCopy).Length > 0 && read(DropIn(engine).Path).Length == 0;

    public static string UserOf(EngineUnit engine, Func<string, string> read) =>
        !IsShared(engine, read) ? engine.Name : engine == EngineUnit.Database ? "postgres" : engine.Program;

    public static bool IsGranted(Func<string, string> read) => IsShared(EngineUnit.Database, read) || read(GrantFile).Length > 0;

    /// <summary>systemd gives the state directory to this user with the unit's next command, so the engine must not be running.</summary>
    public static GeneratedFile DropIn(EngineUnit engine) =>
        new(MachineFiles.DropInOf(engine.Program), $"{MachineFiles.Notice}\n[Service]\nUser={engine.Name}\n");

    /// <summary>The drop-in is first: after a crash between the two, a new engine must not look like an old one.</summary>
    public static GeneratedFile[] Files(EngineUnit engine, Func<string, string> read) => IsShared(engine, read)
        ? [new(engine.CertificateCopy, read(MachinePaths.CertificateFile), UserOf(engine, read))]
        : [DropIn(engine), new(engine.CertificateCopy, read(engine.CertificateFile), engine.Name)];
}
