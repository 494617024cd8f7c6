using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Executor.Core.Containers;

namespace Quorate.Executor.Guard.Containers;

/// <summary>Keeps each <see cref="ContainerRecord"/> in memory, and in a file for the next guard.</summary>
/// <param name="directory">Survives a restart of the guard, and is emptied after a boot.</param>
/// <param name="log">Gets a failure to write.</param>
internal sealed class ContainerRecords(string directory, Log log)
{
    private readonly ConcurrentDictionary<ContainerTarget, string> _texts = new();

    /// <summary>Null if the engine has not responded about this target since the boot.</summary>
    public ContainerRecord? Find(ContainerTarget target)
    {
        try
        {
            string? text = _texts.GetValueOrDefault(target) ?? (File.Exists(PathOf(target)) ? File.ReadAllText(PathOf(target)) : null);
            return text is null ? null : JsonSerializer.Deserialize(text, ContainerJson.Default.ContainerRecord);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            return ContainerRecord.Empty with { IsStarting = true }; // only the engine can tell
        }
    }

    /// <summary>Written in place, so that a full disk leaves a damaged record and not an outdated one.</summary>
    public void Save(ContainerTarget target, ContainerRecord record)
    {
        string text = JsonSerializer.Serialize(record, ContainerJson.Default.ContainerRecord);
        try
        {
            if (_texts.GetValueOrDefault(target) != text)
            {
                File.WriteAllText(PathOf(target), _texts[target] = text);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.JournalUnwritable("a list of containers", failure.Message);
        }
    }

    private string PathOf(ContainerTarget target) => Path.Combine(directory, "containers-" + Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', target.Engine, target.Name, target.Project, target.Directory)))));
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, IgnoreReadOnlyProperties = true)]
[JsonSerializable(typeof(ContainerRecord))]
internal sealed partial class ContainerJson : JsonSerializerContext;
