using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts.V1;
using Quorate.Hosting.Files;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service.Position;

/// <summary>Where a replica remembers, outside the database, how far it saw it count (rule S14).</summary>
/// <param name="directory">Of this replica alone; empty remembers nothing.</param>
internal sealed class PositionFile(string directory) : IPositionFile
{
    private const string Name = "arbiter.json";

    private static readonly JsonTypeInfo<ArbiterPoint> Json = QuorumJson.Default.ArbiterPoint;

    /// <summary>True when something is remembered beyond this process.</summary>
    public bool IsKept => directory.Length > 0;

    private string FullName => Path.Combine(directory, Name);

    /// <summary>What was remembered; nothing on the first start.</summary>
    /// <exception cref="SettingsException">The file is there and cannot be read. A replica that forgot must not start as if it never knew.</exception>
    public ArbiterSight Read()
    {
        if (!IsKept)
        {
            return default;
        }

        try
        {
            Directory.CreateDirectory(directory);
            if (!File.Exists(FullName))
            {
                return default;
            }

            ArbiterSight read = ArbiterSight.Of(JsonSerializer.Deserialize(File.ReadAllBytes(FullName), Json));
            return read.Era > 0 ? read : throw Unusable("it contains no database position");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            throw Unusable(failure.Message, failure);
        }
    }

    /// <exception cref="IOException">The disk refuses.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write there.</exception>
    public Task WriteAsync(ArbiterSight sight) =>
        Task.Run(() => DurableFile.Overwrite(FullName, JsonSerializer.SerializeToUtf8Bytes(sight.ToPoint(), Json)));

    private SettingsException Unusable(string reason, Exception? cause = null)
    {
        string text =
            $"{FullName} cannot be used ({reason}). The file records the latest database position, to detect data loss. "
            + "Repair it, or remove it if you are sure that the database has lost no committed data";
        return cause is null ? new SettingsException(text) : new SettingsException(text, cause);
    }
}
