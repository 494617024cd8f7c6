namespace Quorate.Machine.Service.Repair;

/// <summary>Gives an engine its files back, as is needed after root has copied or restored them.</summary>
internal static class FileOwnership
{
    /// <summary>False if nothing was wrong.</summary>
    public static async Task<bool> TryCorrectAsync(EngineUnit engine, LocalMachine machine)
    {
        string user = EngineAccounts.UserOf(engine, machine.Host.Read);
        string[] data = [engine.Home, "!", "-path", $"{engine.Directory}.*", "!", "-name", "*flush-test*", "!", "-name", "lost+found"];
        string[] reown = ["!", "-user", user, "-print", "-execdir", "chown", "--no-dereference", $"{user}:", "{}", "+"];

        // The engine's user changes the modes, because chmod follows links. PostgreSQL refuses a directory that others can enter.
        string[] find = ["setpriv", $"--reuid={user}", $"--regid={user}", "--clear-groups", "find", engine.Directory];
        string changed = await machine.TryRunAsync(["find", .. data, "-ignore_readdir_race", .. reown])
            + await machine.TryRunAsync(["find", $"/etc/quorate/{engine.Program}", "-type", "f", "!", "-perm", "/044", .. reown])
            + await machine.TryRunAsync([.. find, "!", "-perm", "-600", "-print", "-exec", "chmod", "u+rwX", "{}", ";"])
            + (engine != EngineUnit.Database ? null
                : await machine.TryRunAsync([.. find, "-maxdepth", "0", "-perm", "/027", "-print", "-exec", "chmod", "700", "{}", ";"]));
        if (changed.Split('\n', StringSplitOptions.RemoveEmptyEntries) is not [var first, ..] files)
        {
            return false;
        }

        machine.Host.Log(LogEvent.Repair, $"corrected the owner or mode of {files.Length} files of {engine.Title}, such as {first}");
        return true;
    }
}
