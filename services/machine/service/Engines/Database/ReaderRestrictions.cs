namespace Quorate.Machine.Service.Engines.Database;

/// <summary>Keeps SQL readers from harming the cluster, with the script that the containers use too.</summary>
internal static class ReaderRestrictions
{
    public static string Script()
    {
        using StreamReader script = new(typeof(ReaderRestrictions).Assembly.GetManifestResourceStream("restrict-readers.sql")
            ?? throw new InvalidOperationException("restrict-readers.sql is not embedded"));
        return script.ReadToEnd();
    }

    /// <summary>If a failover loses the commit, the next refresh repeats it.</summary>
    public static Task ApplyAsync(LocalMachine machine) =>
        machine.QueryAsync($"{DatabaseAccess.LocalConnection};Database=quorate", Script());
}
