using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts;
using Quorate.Executor.Core.Leases;
using Quorate.Hosting.Files;
using Quorate.Model.Failsafe;

namespace Quorate.Executor.Service.Leases;

internal interface IFailsafeFile
{
    /// <summary>Null when this incarnation has saved nothing, or the file is unreadable.</summary>
    FailsafePromise? Read();

    /// <summary>False when the write failed.</summary>
    Task<bool> TryWriteAsync(FailsafePromise promise);
}

/// <summary>Keeps an incarnation's replica sets on disk, so that an executor can restart during a database outage (rule S15).</summary>
internal sealed class FailsafeFile(string directory, Incarnation incarnation, ILogger logger) : IFailsafeFile
{
    private readonly string _path = Path.Combine(directory, "failsafe.json");
    private bool _isFailing;

    public FailsafePromise? Read()
    {
        try
        {
            Content? content = File.Exists(_path)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(_path), FailsafeJson.Default.Content)
                : null;
            return content is { Current: { } current, Previous: { } previous } && content.Incarnation == incarnation.Value
                && ReplicaSet.Parse(current).Ids.All(ReplicaSet.IsId)
                ? new FailsafePromise(ReplicaSet.Parse(current), ReplicaSet.Parse(previous))
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            logger.FailsafeFileUnusable(_path, failure.Message);
            return null;
        }
    }

    public Task<bool> TryWriteAsync(FailsafePromise promise) => Task.Run(() => TryWrite(promise));

    private bool TryWrite(FailsafePromise promise)
    {
        try
        {
            Content content = new(incarnation.Value, promise.Current.ToString(), promise.Previous.ToString());
            DurableFile.Write(_path, JsonSerializer.SerializeToUtf8Bytes(content, FailsafeJson.Default.Content));
            _isFailing = false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing)
            {
                logger.FailsafeFileUnusable(_path, failure.Message);
            }

            _isFailing = true;
        }

        return !_isFailing;
    }

    internal sealed record Content(string? Incarnation, string? Current, string? Previous);
}

[JsonSerializable(typeof(FailsafeFile.Content))]
internal sealed partial class FailsafeJson : JsonSerializerContext;
