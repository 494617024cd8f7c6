using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts.V1;
using Quorate.Hosting.Files;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Configuration;

/// <summary>
/// Configurations by digest: in memory, on this node's disk, or asked for over the bus. The digest is checked wherever the text
/// came from (rule S10). Safe for many callers.
/// </summary>
internal sealed class ConfigurationCache(string stateDirectory, ILogger logger) : IConfigurationCache
{
    /// <summary>Versions kept in memory and on disk.</summary>
    private const int VersionsMax = 8;

    /// <summary>How long an operation waits for a configuration this node does not have.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    private readonly string _directory = Path.Combine(stateDirectory, "configurations");
    private readonly ConcurrentDictionary<string, ConfigurationResult> _read = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _awaited = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly DiskWriter _disk = new();
    private readonly Dictionary<string, long> _askedAt = new(StringComparer.Ordinal);
    private volatile InitialFile? _initial;

    /// <summary>Called for each configuration that this node comes to use.</summary>
    public Action<ConfigurationResult>? OnRead { get; init; }

    public ConfigurationResult? Find(string digest)
    {
        if (_read.TryGetValue(digest, out ConfigurationResult? known))
        {
            return known;
        }

        lock (_gate)
        {
            string file = FileOf(digest);
            try
            {
                return File.Exists(file) ? Remember(digest, File.ReadAllText(file)) : null;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // The scheduler has it too.
                logger.ConfigurationNotKept(digest, failure.Message);
                return null;
            }
        }
    }

    public ClusterConfiguration? FindLast(string first)
    {
        try
        {
            FileInfo[] kept = Directory.Exists(_directory) ? new DirectoryInfo(_directory).GetFiles("*.conf") : [];
            ClusterConfiguration? last = kept.OrderByDescending(file => file.LastWriteTimeUtc)
                .Select(file => Find(Path.GetFileNameWithoutExtension(file.Name))?.Configuration).OfType<ClusterConfiguration>().FirstOrDefault();
            string? text = last is null && File.Exists(first) ? ConfigurationText.DecodeLeniently(File.ReadAllBytes(first)) : null;
            _initial = text is null ? null : new(DigestOf(text), text, ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn));
            return last ?? _initial?.Result.Configuration;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            logger.ConfigurationNotKept(first, failure.Message);
            return null;
        }
    }

    public async Task<ConfigurationResult?> GetAsync(string digest, Action ask, CancellationToken cancellation)
    {
        if (Find(digest) is { } known)
        {
            return known;
        }

        if (_initial is { Result.Configuration.Version: var version } initial && initial.Digest == digest)
        {
            _read[digest] = initial.Result;
            OnRead?.Invoke(initial.Result);
            Take(new ConfigurationPublished { Version = version, Digest = digest, Text = initial.Text });
            return initial.Result;
        }

        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(WaitMax);
        TaskCompletionSource arrival = _awaited.GetOrAdd(digest, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
        while (Find(digest) is null)
        {
            if (IsTimeToAsk(digest))
            {
                ask();
            }

            try
            {
                await arrival.Task.WaitAsync(AskAgainAfter, limit.Token);
            }
            catch (TimeoutException)
            {
                // Nobody answered yet: ask again.
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                return null;
            }
        }

        return Find(digest);
    }

    public void Take(ConfigurationPublished published)
    {
        if (DigestOf(published.Text) != published.Digest)
        {
            logger.ConfigurationDamaged(published.Version, published.Digest);
            return;
        }

        lock (_gate)
        {
            // Heartbeat responses and stop operations arrive on the same queue, and must not wait for a disk that hangs.
            _disk.Write(_directory, () => Store(published), DiskWriter.OptionalWait);
            Remember(published.Digest, published.Text);
        }

        if (_awaited.TryRemove(published.Digest, out TaskCompletionSource? arrival))
        {
            arrival.TrySetResult();
        }
    }

    /// <summary>In a failover many starts wait for the same configuration. One request serves them all.</summary>
    private bool IsTimeToAsk(string digest)
    {
        lock (_askedAt)
        {
            long now = Environment.TickCount64;
            foreach ((string old, _) in _askedAt.Where(asked => now - asked.Value > AskAgainAfter.TotalMilliseconds / 2).ToList())
            {
                _askedAt.Remove(old);
            }

            return _askedAt.TryAdd(digest, now);
        }
    }

    private ConfigurationResult? Remember(string digest, string text)
    {
        if (_read.TryGetValue(digest, out ConfigurationResult? known))
        {
            return known;
        }

        if (DigestOf(text) != digest)
        {
            logger.ConfigurationDamaged(0, digest);
            File.Delete(FileOf(digest));
            return null;
        }

        if (_read.Count >= VersionsMax)
        {
            _read.Clear();
        }

        ConfigurationResult result = ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn);
        OnRead?.Invoke(result);
        return _read[digest] = result;
    }

    private void Store(ConfigurationPublished published)
    {
        try
        {
            Directory.CreateDirectory(_directory);
            string file = FileOf(published.Digest);
            File.WriteAllText($"{file}.new", published.Text);
            File.Move($"{file}.new", file, overwrite: true);
            using (FileStream stored = File.OpenWrite(file))
            {
                // After a power loss, a request for it would queue behind the starts that need it.
                stored.Flush(flushToDisk: true);
            }

            foreach (FileInfo old in new DirectoryInfo(_directory).GetFiles("*.conf").OrderByDescending(known => known.LastWriteTimeUtc).Skip(VersionsMax))
            {
                old.Delete();
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // In memory it serves as well; a full disk must not keep a service from starting here.
            logger.ConfigurationNotKept(published.Digest, failure.Message);
        }
    }

    private string FileOf(string digest) => Path.Combine(_directory, $"{digest}.conf");

    private static string DigestOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    private sealed record InitialFile(string Digest, string Text, ConfigurationResult Result);
}
