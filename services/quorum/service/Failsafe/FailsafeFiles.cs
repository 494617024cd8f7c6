using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Hosting.Files;
using Quorate.Hosting.Settings;
using Quorate.Model.Failsafe;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>A replica's ID and known leases in its state directory.</summary>
/// <param name="directory">Of this replica alone; empty when it has none.</param>
/// <param name="name">The configured replica name. It is part of the ID, so that a cloned machine with a new name has a new ID.</param>
internal sealed class FailsafeFiles(string directory, string name) : IFailsafeFiles, IDisposable
{
    private const int NameLengthMax = 100;
    private const int TokenLength = 12;

    private FileStream? _lockedId;

    private string IdPath => Path.Combine(directory, "failsafe.id");

    private string LeasesPath => Path.Combine(directory, "failsafe-leases.json");

    public static void Add(WebApplicationBuilder builder, QuorateOptions options)
    {
        // Not options.Replica, whose default changes with every process.
        string name = builder.Configuration[$"{QuorateOptions.Section}:{nameof(QuorateOptions.Replica)}"] ?? QuorumTables.Prefix;
        builder.Services.AddSingleton<IFailsafeFiles>(_ => new FailsafeFiles(options.StateDirectory, name));
    }

    /// <summary>True for the exceptions that the methods of this class throw.</summary>
    public static bool IsFailure(Exception failure) => failure is IOException or UnauthorizedAccessException or JsonException;

    /// <summary>Reads the ID, or creates one. Null without a state directory.</summary>
    /// <remarks>
    /// The file stays locked. A second process on this directory could otherwise report a lease as closed while the first extends it.
    /// </remarks>
    public string? ReadId()
    {
        if (directory.Length == 0)
        {
            return null;
        }

        string token = File.Exists(IdPath) ? File.ReadAllText(IdPath).Trim() : "";
        if (token.Length != TokenLength || !ReplicaSet.IsId(token))
        {
            token = Guid.NewGuid().ToString("N")[..TokenLength];
            DurableFile.Write(IdPath, Encoding.ASCII.GetBytes(token));
        }

        _lockedId = new FileStream(IdPath, FileMode.Open, FileAccess.Read, FileShare.None);
        return $"{string.Concat(name.Take(NameLengthMax).Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'))}.{token}";
    }

    public ImmutableArray<KnownLease> ReadLeases() => File.Exists(LeasesPath) && File.ReadAllBytes(LeasesPath) is [_, ..] content
        ? [.. (JsonSerializer.Deserialize(content, QuorumJson.Default.EntryArray) ?? []).OfType<Entry>().Select(entry => new KnownLease(
            entry.Node, entry.Incarnation, entry.GrantedIn, entry.Ttl, entry.StopTime, ReplicaSet.Parse(entry.Replicas), entry.IsOpen))]
        : [];

    public Task WriteLeasesAsync(ImmutableArray<KnownLease> leases) => Task.Run(() =>
    {
        IEnumerable<Entry> entries = leases.Select(lease => new Entry(
            lease.Node, lease.Incarnation, lease.GrantedIn, lease.Ttl, lease.StopTime, lease.Replicas.ToString(), lease.IsOpen));
        DurableFile.Write(LeasesPath, JsonSerializer.SerializeToUtf8Bytes([.. entries], QuorumJson.Default.EntryArray));
    });

    /// <summary>Truncates the file, which needs no free space. After a restart the replica then extends no lease from it.</summary>
    public Task ClearLeasesAsync() => Task.Run(() =>
    {
        using FileStream file = new(LeasesPath, FileMode.Create, FileAccess.Write);
        file.Flush(flushToDisk: true);
    });

    public void Dispose() => _lockedId?.Dispose();

    internal sealed record Entry(
        NodeName Node, Incarnation Incarnation, long GrantedIn, TimeSpan Ttl, TimeSpan StopTime, string Replicas, bool IsOpen);
}
