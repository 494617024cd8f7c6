namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Finds the installed RabbitMQ, in the same order as the script quorate-rabbitmq.</summary>
internal static class BrokerPrograms
{
    /// <summary>The path of rabbitmq-server; null if it is not installed.</summary>
    public static string? Find() => EntriesOf("/usr/lib64/rabbitmq/lib", "rabbitmq_server-*")
        .Select(home => $"{home}/sbin/rabbitmq-server").Prepend(EngineFiles.BrokerProgram).Append(EngineFiles.LocalBrokerProgram)
        .FirstOrDefault(File.Exists);

    /// <summary>0 if it is unknown.</summary>
    public static int MajorVersion() => VersionOf(Find())?.Major ?? 0;

    /// <summary>Reads the version from the name of the application's directory, which needs no Erlang. Null if there is none.</summary>
    public static Version? VersionOf(string? program)
    {
        string? script = program is null ? null : File.ResolveLinkTarget(program, returnFinalTarget: true)?.FullName ?? program;
        return script is null ? null : EntriesOf(Path.GetFullPath($"{script}/../../plugins"), "rabbit-*")
            .Max(entry => TestedEngine.FindVersion(Path.GetFileName(entry)));
    }

    private static string[] EntriesOf(string directory, string pattern) =>
        Directory.Exists(directory) ? [.. Directory.GetFileSystemEntries(directory, pattern).Order(StringComparer.Ordinal)] : [];
}
