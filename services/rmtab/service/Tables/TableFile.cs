using System.Text;
using Quorate.Hosting.Files;
using Quorate.Rmtab.Core.Tables;

namespace Quorate.Rmtab.Service.Tables;

/// <summary>One file with a table in it, and beside it one with the lines that were none.</summary>
internal static class TableFile
{
    /// <summary>
    /// About a million clients. <c>rpc.mountd</c> reads the whole table at each mount and would have come to a halt long before, so what is larger is
    /// no table.
    /// </summary>
    public const int SizeMax = 64 * 1024 * 1024;

    /// <summary>The lines that were set aside, some hundred thousand. What is in there was looked at by nobody for a long time when it gets so large.</summary>
    public const int RejectedSizeMax = 16 * 1024 * 1024;

    private const int IsADirectory = 21;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Reads a file as it is, one character for each byte.</summary>
    /// <returns>Null when there is none.</returns>
    /// <exception cref="IOException">It cannot be read, or is no table.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read it.</exception>
    public static string? Read(string path)
    {
        // Opening a named pipe would wait for ever, and what a link on a file system that others write to leads to is not ours to read.
        switch (FileStatus.Of(path, isLinkFollowed: false))
        {
            case null:
                return null;
            case { IsDirectory: true }:
                throw SystemError.Of(IsADirectory);
            case { IsRegular: false }:
                throw new IOException("Not an ordinary file");
            case { Size: > SizeMax } large:
                throw new IOException($"The file has {large.Size} bytes; the limit is {SizeMax}");
            default:
                // Held by itself, since a link may have taken its place by now.
                using (HeldPath file = HeldPath.FindFile(path) ?? throw new IOException("It was replaced while it was being opened"))
                {
                    return Encoding.Latin1.GetString(File.ReadAllBytes(file.Path));
                }
        }
    }

    /// <summary>Replaces a table, after the lines of the old one that say nothing about clients were set aside.</summary>
    /// <exception cref="IOException">The disk refuses, or the lines cannot be kept.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not write there.</exception>
    public static void Write(string path, ParsedTable old, string next)
    {
        Keep(RejectedOf(path), old);
        DurableFile.Replace(path, Encoding.Latin1.GetBytes(next), Private);
    }

    /// <summary>Where the bad lines of a table are kept.</summary>
    public static string RejectedOf(string path) => $"{path}.rejected";

    private static void Keep(string path, ParsedTable old)
    {
        if (old.BadLines.IsEmpty)
        {
            return;
        }

        string kept = Read(path) ?? "";
        HashSet<string> known = [.. kept.Split('\n')];
        string added = string.Concat(old.BadLines.Select(line => line.Text).Where(known.Add).Select(text => $"{text}\n"));
        if (added.Length == 0)
        {
            return;
        }

        if (kept.Length + added.Length > RejectedSizeMax)
        {
            throw new IOException(
                $"its bad lines do not fit into {path} ({RejectedSizeMax} bytes at most): inspect both files and move them away");
        }

        DurableFile.Replace(path, Encoding.Latin1.GetBytes(kept + added), Private);
    }
}
