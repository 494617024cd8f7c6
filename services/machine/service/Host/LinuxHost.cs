using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Npgsql;
using Quorate.Hosting.Access;
using Quorate.Hosting.Files;
using Quorate.Machine.Core;

namespace Quorate.Machine.Service.Host;

/// <summary>The machine that this process runs on.</summary>
internal sealed class LinuxHost(Action<LogEvent, string> log) : IHost
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Public = Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Searchable = Public | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly TimeSpan ConnectionTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Longer than the calm pauses, so that a poll needs no TLS handshake.</summary>
    private static readonly TimeSpan IdleTimeMax = TimeSpan.FromSeconds(25);

    /// <summary>By path, of which there are a few.</summary>
    private readonly ConcurrentDictionary<string, (string Text, object? Value)> _parsed = new();

    /// <summary>By connection string, of which there are a few for each server.</summary>
    private readonly ConcurrentDictionary<string, NpgsqlDataSource> _databases = new();

    public TimeProvider Time => TimeProvider.System;

    public HttpMessageInvoker Http => field ??= new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectTimeout = ConnectionTimeMax,
        PooledConnectionIdleTimeout = IdleTimeMax,
        SslOptions =
        {
            CertificateChainPolicy = Certificates.TrustOnly(Cluster.Authority),
            RemoteCertificateValidationCallback = Certificates.AcceptOnly(Cluster.Founding),
            LocalCertificateSelectionCallback = (_, _, _, _, _) => X509Certificate2.CreateFromPemFile(ClientCertificateFile),
        },
    });

    private ClusterRecord Cluster => new LocalMachine(this, default).Cluster;

    /// <summary>etcd refuses the certificate of a witness's replica.</summary>
    private string ClientCertificateFile =>
        new LocalMachine(this, default).Layout.Role.IsWitness ? EngineUnit.Etcd.CertificateFile : MachinePaths.CertificateFile;

    public string Read(string path) => File.Exists(path) ? File.ReadAllText(path) : "";

    public T? Parse<T>(string path) where T : class
    {
        string text = Read(path);
        return _parsed.TryGetValue(path, out (string Text, object? Value) last) && last.Text == text && last.Value is T value
            ? value : (T?)(_parsed[path] = (text, MachineJson.Read<T>(text))).Value;
    }

    public string ReadKernel(string path) => File.Exists(path) ? LinesOf(path).FirstOrDefault("") : "";

    public bool Exists(string path) => Path.Exists(path);

    public DateTimeOffset WrittenAt(string path) => File.GetLastWriteTimeUtc(path);

    public long FreeBytes(string directory) => Directory.Exists(directory) ? new DriveInfo(directory).AvailableFreeSpace : long.MaxValue;

    public void Write(GeneratedFile file)
    {
        CreateDirectory(Path.GetDirectoryName(file.Path));
        DurableFile.Replace(file.Path, Encoding.UTF8.GetBytes(file.Text), file.Owner is null ? Public : Private);
    }

    public void Move(string from, string to) => Directory.Move(from, to);

    public void Delete(params string[] paths)
    {
        Array.ForEach([.. paths.Where(File.Exists)], File.Delete);
        Array.ForEach([.. paths.Where(Directory.Exists)], path => Directory.Delete(path, recursive: true));
    }

    public IDisposable? TryLock(string name, bool isShared = false)
    {
        FileShare share = isShared ? FileShare.Read : FileShare.None;
        try
        {
            return File.Open(
                $"/run/quorate-{name}.lock",
                    new FileStreamOptions { Mode = FileMode.OpenOrCreate, Share = share, UnixCreateMode = Private });
        }
        catch (IOException) when (File.Exists($"/run/quorate-{name}.lock"))
        {
            return null;
        }
    }

    public Task<string> RunAsync(string[] command, TimeSpan? timeMax, byte[]? input, CancellationToken cancellation) =>
        SystemProgram.RunAsync(command, cancellation, timeMax, input);

    public async Task<object?[][]> QueryAsync(
        string connection, string statement, (string Name, object Value)[] values, CancellationToken cancellation)
    {
        await using NpgsqlCommand command = _databases.GetOrAdd(connection, text => new NpgsqlSlimDataSourceBuilder(
            Outbound.WithoutGss(text)).UseSslClientAuthenticationOptionsCallback(static options => Outbound.WithoutDownloads(options))
            .EnableTransportSecurity().EnableIntegratedSecurity().ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build())
            .CreateCommand(statement);
        Array.ForEach(values, value => command.Parameters.AddWithValue(value.Name, value.Value));
        await using NpgsqlDataReader reader = await command.ExecuteReaderAsync(cancellation);
        List<object?[]> rows = [];
        do
        {
            while (await reader.ReadAsync(cancellation))
            {
                rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(column => reader.IsDBNull(column) ? null : reader[column])]);
            }
        }
        while (await reader.NextResultAsync(cancellation)); // this also awaits the commit
        return [.. rows];
    }

    /// <summary>In an IPv4 cluster it uses IPv4, because the receiver learns from the request at which address it is reached.</summary>
    public Task<SetupResponse> SendAsync(string server, SetupRequest request, CancellationToken cancellation)
    {
        ClusterRecord cluster = Cluster;
        return SetupChannel.SendAsync(
            new(server, Ports.Setup, cluster.IsIpv6 ? AddressFamily.Unspecified : AddressFamily.InterNetwork),
            SetupChannel.Trusting(cluster.Authority, server), request, cancellation);
    }

    public void Log(LogEvent id, string text) => log(id, text);

    /// <summary>Empty if the process has ended, or the kernel lacks the feature.</summary>
    public static string[] LinesOf(string processFile)
    {
        try
        {
            return File.ReadAllLines(processFile);
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return [];
        }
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
}
