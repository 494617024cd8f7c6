namespace Quorate.Executor.Core.Standbys;

/// <summary>Compares paths without asking a file system.</summary>
internal static class PathText
{
    public static bool IsWithin(string path, string directory) =>
        $"{path}/".StartsWith($"{directory.TrimEnd('/')}/", StringComparison.Ordinal);
}
