using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Native;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Guard.Journal;

/// <summary>
/// The guard's directory: <c>guard.lock</c> (one guard at a time), <c>guard.id</c> (names its cgroup), <c>incarnation.json</c>, <c>on-lease-loss.json</c>,
/// <c>stop-deadline</c> (<see cref="StopDeadlineFile"/>), <c>journal/DIGEST.json</c> for each service, and <c>tmp</c> for the agents.
/// </summary>
internal sealed class StateDirectory : IGuardDisk, IDisposable
{
    private const int IdBytes = 8;
    private const int IncarnationBytes = 16;
    private const int FileNameBytes = 12;

    private readonly string _path;
    private readonly string? _runtime;
    private readonly int _lock;

    private StateDirectory(string path, string? runtime, int held)
    {
        _path = path;
        _runtime = runtime;
        _lock = held;
        Writer = new DiskWriter(() => DurableFile.FlushDirectory(Path.Combine(path, "journal")));
    }

    /// <summary>The directory's absolute path.</summary>
    public string Location => _path;

    public string? Machine { get; } = MachineIdentity.Read();

    public IDiskWriter Writer { get; }

    /// <summary>Where agents keep their own small files.</summary>
    public string AgentTemporaryDirectory => Path.Combine(_path, "tmp");

    /// <summary>Empties it, as agents may expect of a system that started anew: a process whose number they noted is somebody else's by now.</summary>
    /// <exception cref="StateDirectoryException">It cannot be emptied.</exception>
    public void ForgetAgentFiles()
    {
        try
        {
            Directory.Delete(AgentTemporaryDirectory, recursive: true);
            Directory.CreateDirectory(AgentTemporaryDirectory);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StateDirectoryException($"{AgentTemporaryDirectory} cannot be emptied: {failure.Message}", failure);
        }
    }

    /// <summary>Takes the directory for this process.</summary>
    /// <exception cref="StateDirectoryException">Another guard holds it, or it cannot be used.</exception>
    /// <param name="path">The directory.</param>
    /// <param name="runtime">A directory in memory that lasts until the machine boots; null for none.</param>
    public static StateDirectory Take(string path, string? runtime = null)
    {
        try
        {
            string full = Path.GetFullPath(path);
            Directory.CreateDirectory(full);
            Directory.CreateDirectory(Path.Combine(full, "journal"));
            Directory.CreateDirectory(Path.Combine(full, "tmp"));
            string name = Path.Combine(full, "guard.lock");
            string holderFile = Path.Combine(full, "guard.pid");
            if (!File.Exists(name))
            {
                File.WriteAllText(name, "");
            }

            // Not a FileStream: .NET takes a lock of its own on it, and would answer before ours can say who holds it.
            // To be read: whether another one is at work shall be known on a disk that takes no writes too.
            int held = Libc.Open(name, Libc.OpenReadOnly | Libc.OpenCloseOnExec);
            if (held < 0)
            {
                throw Libc.Failure($"open {name}");
            }

            if (Libc.Lock(held, Libc.LockExclusive | Libc.LockNonBlocking) != 0)
            {
                _ = Libc.Close(held);
                string holder = File.Exists(holderFile) ? File.ReadAllText(holderFile) : "unknown";
                throw new StateDirectoryException(
                    $"another guard (process {holder}) holds {name}: "
                    + "stop that guard, or give this node its own state directory") { IsInUse = true };
            }

            File.WriteAllText(holderFile, Environment.ProcessId.ToString(CultureInfo.InvariantCulture));
            return new StateDirectory(full, runtime, held);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StateDirectoryException($"the state directory {path} cannot be used: {failure.Message}", failure);
        }
    }

    /// <summary>Whether something may run that an earlier guard began; true where that cannot be read.</summary>
    public static bool MayHaveLeft(string path, string? runtime = null)
    {
        try
        {
            return ReadJournalIn(path, runtime).Any(entry => !entry.IsStopProven);
        }
        catch (Exception failure) when (failure is StateDirectoryException or IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>What names this directory on the machine, whoever mounts it where.</summary>
    /// <exception cref="StateDirectoryException">It is damaged: what an earlier guard left could not be found by another id.</exception>
    public string ReadOrMintId()
    {
        string file = Path.Combine(_path, "guard.id");
        try
        {
            if (!File.Exists(file))
            {
                string minted = RandomNumberGenerator.GetHexString(IdBytes * 2, lowercase: true);
                DurableFile.Write(file, Encoding.ASCII.GetBytes(minted));
                return minted;
            }

            return File.ReadAllText(file).Trim() is { Length: IdBytes * 2 } id && id.All(char.IsAsciiHexDigit) ? id : throw new IOException("it holds no id");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Unreadable(file, failure);
        }
    }

    /// <summary>The last incarnation of this directory; null where there was none.</summary>
    /// <exception cref="StateDirectoryException">The file is unreadable.</exception>
    public IncarnationRecord? ReadIncarnation() => Read(IncarnationFile, StateJson.Default.IncarnationRecord);

    public Incarnation NewIncarnation() => new(RandomNumberGenerator.GetHexString(IncarnationBytes * 2, lowercase: true));

    /// <summary>Writes the incarnation durably.</summary>
    public void WriteIncarnation(IncarnationRecord record) =>
        DurableFile.Write(IncarnationFile, JsonSerializer.SerializeToUtf8Bytes(record, StateJson.Default.IncarnationRecord));

    /// <summary>What is done when a lease runs out; stop where nothing was written.</summary>
    /// <exception cref="StateDirectoryException">The file is unreadable.</exception>
    public OnLeaseLoss ReadOnLeaseLoss() => Read(OnLeaseLossFile, StateJson.Default.LeaseLossRecord)?.OnLeaseLoss ?? OnLeaseLoss.Stop;

    /// <summary>Writes it; when it returns, it is on disk.</summary>
    public void WriteOnLeaseLoss(OnLeaseLoss onLeaseLoss) =>
        DurableFile.Write(OnLeaseLossFile, JsonSerializer.SerializeToUtf8Bytes(new LeaseLossRecord(onLeaseLoss), StateJson.Default.LeaseLossRecord));

    /// <summary>All services' journals.</summary>
    /// <exception cref="StateDirectoryException">One is unreadable: what it names may run, and cannot be stopped by us.</exception>
    public IReadOnlyList<JournalEntry> ReadJournal() => ReadJournalIn(_path, _runtime);

    private static IReadOnlyList<JournalEntry> ReadJournalIn(string path, string? runtime) =>
        [.. JournalRules.Newest(Directory.Exists(runtime) ? ReadEntriesIn(runtime) : [], ReadEntriesIn(Path.Combine(path, "journal")))];

    private static IEnumerable<JournalEntry> ReadEntriesIn(string directory) =>
        Directory.GetFiles(directory, "*.json").Select(file => Read(file, GuardJson.Default.JournalEntry)).OfType<JournalEntry>();

    public bool TryWriteJournalInMemory(JournalEntry entry)
    {
        if (_runtime is null)
        {
            return false;
        }

        try
        {
            // The entries can hold passwords.
            Directory.CreateDirectory(_runtime, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            string file = Path.Combine(_runtime, FileNameOf(entry.Service));
            File.WriteAllBytes($"{file}.new", JsonSerializer.SerializeToUtf8Bytes(entry, GuardJson.Default.JournalEntry));
            File.Move($"{file}.new", file, overwrite: true);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Begins to write one service's journal; see <see cref="DurableFile.Begin"/>.</summary>
    public Action BeginJournal(JournalEntry entry) =>
        DurableFile.Begin(JournalFile(entry.Service), JsonSerializer.SerializeToUtf8Bytes(entry, GuardJson.Default.JournalEntry));

    /// <summary>Forgets one service.</summary>
    public void DeleteJournal(ServiceName service) => File.Delete(JournalFile(service));

    public void DeleteJournalInMemory(ServiceName service)
    {
        if (Directory.Exists(_runtime))
        {
            File.Delete(Path.Combine(_runtime, FileNameOf(service)));
        }
    }

    public void Dispose() => _ = Libc.Close(_lock);

    private string OnLeaseLossFile => Path.Combine(_path, "on-lease-loss.json");

    private string IncarnationFile => Path.Combine(_path, "incarnation.json");

    private string JournalFile(ServiceName service) => Path.Combine(_path, "journal", FileNameOf(service));

    private static string FileNameOf(ServiceName service) =>
        $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(service.Value)).AsSpan(0, FileNameBytes))}.json";

    private static T? Read<T>(string file, JsonTypeInfo<T> type) where T : class
    {
        try
        {
            return !File.Exists(file) ? null : JsonSerializer.Deserialize(File.ReadAllBytes(file), type) ?? throw new JsonException("it holds null");
        }
        catch (Exception failure) when (failure is JsonException or IOException or UnauthorizedAccessException)
        {
            throw Unreadable(file, failure);
        }
    }

    private static StateDirectoryException Unreadable(string file, Exception failure) => new(
        $"{file} is unreadable ({failure.Message}): "
        + "make sure that no service is running on this node, then delete the file and restart the guard", failure);
}
