using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts;
using Quorate.Executor.Core.Operations;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Service.Operations;

/// <summary>The storage behind one incarnation's <see cref="OperationStore"/>.</summary>
internal interface IOperationFiles
{
    /// <summary>Reads what this incarnation has stored, and removes what earlier ones left.</summary>
    /// <exception cref="IOException">The directory is damaged or unreadable. A full or read-only disk is tolerated.</exception>
    IEnumerable<TakenOperation> Read();

    Exception? Write(TakenOperation taken);

    bool IsWritten(ServiceName service);

    void Close();
}

/// <summary>One file for each service. They are renamed into place but not flushed, because a boot ends the incarnation.</summary>
internal sealed class OperationFiles(string root, Incarnation incarnation, ILogger logger) : IOperationFiles
{
    private static readonly JsonTypeInfo<TakenOperation> Json = ExecutorJson.Default.TakenOperation;

    /// <summary>Even without a flush, creating a file can wait seconds for the journal of a busy file system.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromMilliseconds(100);

    private readonly string _directory = Path.Combine(root, incarnation.Value);
    private readonly DiskWriter _disk = new();

    public IEnumerable<TakenOperation> Read()
    {
        if (_disk.Write(root, () => Prepare(root, _directory), DiskWriter.OptionalWait) is { } damage && !DiskWriter.IsOutage(damage))
        {
            Close();
            throw new IOException(damage.Message, damage);
        }

        string[] files = Directory.Exists(_directory) ? Directory.GetFiles(_directory, "*.json") : [];
        return files.Select(TryRead).OfType<TakenOperation>().DistinctBy(taken => taken.Order.Service);
    }

    public Exception? Write(TakenOperation taken)
    {
        string text = JsonSerializer.Serialize(taken, Json);
        ServiceName service = taken.Order.Service;
        TimeSpan wait = !taken.MayBeWrittenLater ? DiskWriter.OptionalWait : taken.Order.IsPrepared ? TimeSpan.Zero : ShortWait;
        return _disk.Write(service.Value, () => Save(service, text), wait);
    }

    public bool IsWritten(ServiceName service) => _disk.IsWritten(service.Value);

    public void Close() => _disk.Close();

    private TakenOperation? TryRead(string file)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(file), Json);
        }
        catch (JsonException failure)
        {
            // The guard's journal knows the epoch too; nothing starts without it.
            logger.OperationUnreadable(file, failure.Message);
            return null;
        }
    }

    private static void Prepare(string root, string own)
    {
        Directory.CreateDirectory(own);
        foreach (string other in Directory.GetDirectories(root).Where(directory => directory != own))
        {
            Directory.Delete(other, recursive: true);
        }
    }

    private void Save(ServiceName service, string text)
    {
        string name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(service.Value)));
        string file = Path.Combine(Directory.CreateDirectory(_directory).FullName, $"{name}.json");
        File.WriteAllText($"{file}.new", text);
        File.Move($"{file}.new", file, overwrite: true);
    }
}
