using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Quorate.Hosting.Files;

namespace Quorate.Cli.Setup;

/// <summary>Reads and writes this machine's setup files. Every write is atomic and durable.</summary>
internal static class MachineStore
{
    public const string SetupDirectory = Local.LocalSurvey.SetupDirectory;
    public const string ClusterConf = "/etc/cluster/cluster.conf";
    public const string CertificateFile = $"{SetupDirectory}/server.pem";

    private const string StateFile = $"{SetupDirectory}/machine.json";
    private const string RecordFile = $"{SetupDirectory}/cluster.json";
    private const int LockAttemptsMax = 50;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Public = Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Searchable = Public | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(100);

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    };

    public static MachineState? FindState() => Read<MachineState>(StateFile);

    public static ClusterRecord? FindCluster() => Read<ClusterRecord>(RecordFile);

    public static MachineState State() => FindState() ?? throw NotSetUp();

    public static ClusterRecord Cluster() => FindCluster() ?? throw NotSetUp();

    public static X509Certificate2 Certificate() => X509Certificate2.CreateFromPemFile(CertificateFile);

    public static MachineState NewState(string node, string secret) =>
        new(node, secret) { HadClusterConf = FindState()?.HadClusterConf ?? File.Exists(ClusterConf) };

    public static void Save(MachineState state) => Write(new(StateFile, JsonSerializer.Serialize(state, Json), "root"));

    /// <summary>Takes a lock that ends with the returned file or with the process.</summary>
    public static async Task<FileStream> LockAsync(string name, CancellationToken cancellation)
    {
        FileStreamOptions exclusive = new()
        {
            Mode = FileMode.OpenOrCreate, Access = FileAccess.Write, Share = FileShare.None, UnixCreateMode = Private,
        };
        for (int attempt = 0; attempt < LockAttemptsMax; attempt++)
        {
            try
            {
                return new FileStream($"/run/quorate-{name}.lock", exclusive);
            }
            catch (IOException) when (File.Exists($"/run/quorate-{name}.lock"))
            {
                await Task.Delay(LockPause, cancellation);
            }
        }

        throw new SetupException($"another setup command is running on {Environment.MachineName}; try again") { IsTransient = true };
    }

    /// <summary>True while a process holds the lock of <see cref="LockAsync"/>.</summary>
    public static bool IsLocked(string name)
    {
        try
        {
            File.OpenRead($"/run/quorate-{name}.lock").Dispose();
            return false;
        }
        catch (IOException failure)
        {
            return failure is not FileNotFoundException;
        }
    }

    /// <summary>Stores the record that <paramref name="update"/> returns, and regenerates the files, all under one lock.</summary>
    public static async Task<ClusterRecord> UpdateAsync(Func<Task<ClusterRecord>> update, CancellationToken cancellation)
    {
        await using FileStream held = await LockAsync("record", cancellation);
        ClusterRecord cluster = await update();
        MachineState state = State();
        Write(new(RecordFile, JsonSerializer.Serialize(cluster, Json), "root"));
        if (cluster.RunsReplica(state.Node) && !File.Exists(CertificateFile))
        {
            Write(new(CertificateFile, Certificates.Issue(cluster, state.Node, DateTimeOffset.UtcNow), "root"));
        }

        await WriteAsync([.. MachineFiles.Of(cluster, state, ReadOrEmpty)], cancellation);
        return cluster;
    }

    public static Task RegenerateAsync(CancellationToken cancellation) => UpdateAsync(() => Task.FromResult(Cluster()), cancellation);

    /// <summary>Writes cluster.conf. A different existing file is kept beside it.</summary>
    public static async Task WriteClusterConfAsync(string text, CancellationToken cancellation)
    {
        if (File.Exists(ClusterConf) && ReadOrEmpty(ClusterConf) != text)
        {
            string backup = $"{ClusterConf}.{DateTime.UtcNow:yyyyMMddHHmmssfff}";
            File.Copy(ClusterConf, backup);
            Console.WriteLine($"  kept the previous file as {backup}");
        }

        Write(new(ClusterConf, text, "root"));
        await SystemProgram.RunAsync(["chown", "root:quorate", ClusterConf], cancellation);
        File.SetUnixFileMode(ClusterConf, Private | UnixFileMode.GroupRead);
    }

    public static async Task WriteAsync(IReadOnlyList<GeneratedFile> files, CancellationToken cancellation)
    {
        GeneratedFile[] changed = [.. files.Where(Write)];
        foreach (IGrouping<string?, GeneratedFile> owned in files.Where(file => file.Owner is not null).GroupBy(file => file.Owner))
        {
            await SystemProgram.RunAsync(["chown", $"{owned.Key}:", .. owned.Select(file => file.Path)], cancellation);
        }

        if (changed.Any(file => file.Path.StartsWith("/etc/systemd/", StringComparison.Ordinal)))
        {
            await SystemProgram.RunAsync(["systemctl", "daemon-reload"], cancellation);
        }
    }

    public static string ReadOrEmpty(string path) => File.Exists(path) ? File.ReadAllText(path) : "";

    private static bool Write(GeneratedFile file)
    {
        if (ReadOrEmpty(file.Path) == file.Text)
        {
            return false;
        }

        CreateDirectory(Path.GetDirectoryName(file.Path));
        DurableFile.Replace(file.Path, Encoding.UTF8.GetBytes(file.Text), file.Owner is null ? Public : Private);
        return true;
    }

    // The mode is set explicitly, because a strict umask would lock out the daemons' users.
    private static void CreateDirectory(string? path)
    {
        if (path is not null && !Directory.Exists(path))
        {
            CreateDirectory(Path.GetDirectoryName(path));
            Directory.CreateDirectory(path).UnixFileMode = Searchable;
        }
    }

    /// <summary>Null if the file is missing.</summary>
    public static T? Read<T>(string path) where T : class
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize<T>(File.ReadAllText(path), Json) : null;
        }
        catch (JsonException failure)
        {
            throw new SetupException($"{path} is damaged at line {failure.LineNumber + 1}; restore it from a backup");
        }
    }

    private static SetupException NotSetUp() => new("this machine was not set up by quorate init or quorate join");
}
