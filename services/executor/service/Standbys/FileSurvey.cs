using System.Text;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Standbys;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Service.Standbys;

/// <summary>Digests files and directory trees, each only once. It blocks while it reads, and gives owners as ids.</summary>
internal sealed class FileSurvey(ServiceStorage storage, ContentDigests digests, CancellationToken cancellation)
{
    private const int BytesMax = 16 << 20;
    private const int FilesMax = 1000;

    private readonly Dictionary<string, DependencyDigest[]> _known = [];

    /// <summary>The path that is being read.</summary>
    public string? Current { get; private set; }

    public static DependencyDigest Unread(string path, string problem) =>
        new() { Kind = "file", Name = path, Value = "", Problem = problem };

    /// <summary>Empty if the path does not exist, or leads to a service's storage.</summary>
    public DependencyDigest[] Of(string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (!_known.TryGetValue(path, out DependencyDigest[]? found))
        {
            found = [.. Walk(path, isRoot: true).Take(FilesMax + 1)];
            _known[path] = found = found.Length > FilesMax ? [Unread(path, $"more than {FilesMax} files")] : found;
        }

        return found;
    }

    /// <summary>A large program is no mistake, so its size is compared.</summary>
    public DependencyDigest[] OfProgram(string path) =>
        [.. Of(path).Select(file => file.Value.Length > 0 ? file with { Problem = null } : file)];

    private IEnumerable<DependencyDigest> Walk(string path, bool isRoot)
    {
        cancellation.ThrowIfCancellationRequested();
        Current = path;
        try
        {
            string? link = storage.IsBelow(path) ? null : new FileInfo(path).LinkTarget;
            return storage.Resolve(path) switch
            {
                null => [Unread(path, "a link loop")],
                var real when storage.IsBelow(real) => link is null ? [] : [Digest(path, Encoding.UTF8.GetBytes(link))],
                var real when File.Exists(real) && FileStatus.Of(real) is { } file =>
                    [Read(path, real, file.Size) with { Mode = (int)file.Permissions, Owner = $"{file.Owner}:{file.Group}" }],
                var real when !Directory.Exists(real) => link is null ? [] : [Digest(path, "a broken link"u8)],
                var real when isRoot || link is null => Directory.EnumerateFileSystemEntries(real).Take(FilesMax + 1)
                    .Select(entry => Path.Combine(path, Path.GetFileName(entry))).Where(entry => !IgnoredFiles.IsUsual(entry)).ToArray()
                    .SelectMany(entry => Walk(entry, isRoot: false)),
                var real when PathText.IsWithin(storage.Resolve(Path.GetDirectoryName(path) ?? "/") ?? "", real) =>
                    [Unread(path, "a link loop")],

                // Such a link often leads to logs or state.
                _ => [Digest(path, Encoding.UTF8.GetBytes(link ?? ""))],
            };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return [Unread(path, failure is IOException ? "unreadable (an I/O error)" : "unreadable (permission denied)")];
        }
    }

    /// <summary>A pipe, a socket and a device have no length, and are not opened.</summary>
    private DependencyDigest Read(string path, string real, ulong length) => length switch
    {
        0 => Digest(path, []),
        > BytesMax => Unread(path, $"too large (over {BytesMax >> 20} MiB)") with { Value = $"{length}" },
        _ => Digest(path, File.ReadAllBytes(real)),
    };

    private DependencyDigest Digest(string path, ReadOnlySpan<byte> content) =>
        new() { Kind = "file", Name = path, Value = digests.Of(content), Likeness = digests.LikenessOf(content) };
}
