using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Hosting.Files;
using Quorate.Hosting.Settings;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>A device that may be off, with all that its agent needs. The options can include a password.</summary>
internal sealed record PowerDebt(string Node, string Device, string Agent, ImmutableSortedDictionary<string, string> Options)
{
    public bool IsSameOutlet(PowerDebt other) =>
        (Node, Device) == (other.Node, other.Device) && Options.ToHashSet().SetEquals(other.Options);
}

/// <summary>Keeps the <see cref="PowerDebts"/> across a restart. A failure of the disk never prevents a fence.</summary>
internal interface IPowerDebtFile
{
    ImmutableList<PowerDebt> Read();

    /// <param name="newest">Called when the earlier writes have ended.</param>
    Task WriteAsync(Func<ImmutableList<PowerDebt>> newest);
}

internal sealed class PowerDebtFile(QuorateOptions options, ILogger<PowerDebtFile> logger) : IPowerDebtFile
{
    public const string Name = "switched-off.json";

    private static readonly TimeSpan WriteTimeMax = TimeSpan.FromMilliseconds(500);
    private static readonly JsonTypeInfo<PowerDebt[]> Json = QuorumJson.Default.PowerDebtArray;

    private readonly Lock _writing = new();
    private readonly string? _path = options.StateDirectory.Length > 0 ? Path.Join(options.StateDirectory, Name) : null;

    public ImmutableList<PowerDebt> Read()
    {
        try
        {
            return File.Exists(_path)
                ? [.. (JsonSerializer.Deserialize(File.ReadAllBytes(_path), Json) ?? []).OfType<PowerDebt>()] : [];
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            logger.PowerDebtFileFailed(failure.Message);
            return [];
        }
    }

    public async Task WriteAsync(Func<ImmutableList<PowerDebt>> newest)
    {
        try
        {
            await (_path is null ? Task.CompletedTask : Task.Run(() => Write(_path, newest)).WaitAsync(WriteTimeMax));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or TimeoutException)
        {
            logger.PowerDebtFileFailed(failure.Message);
        }
    }

    private void Write(string path, Func<ImmutableList<PowerDebt>> newest)
    {
        lock (_writing)
        {
            DurableFile.Replace(
                path, JsonSerializer.SerializeToUtf8Bytes([.. newest()], Json), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }
}
