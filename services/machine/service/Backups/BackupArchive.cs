using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Engines.Broker;

namespace Quorate.Machine.Service.Backups;

/// <summary>The parts of a backup in a private directory. The file is a compressed tar archive of them and of their checksums.</summary>
internal sealed class BackupArchive : IDisposable
{
    public const string Release = "release";
    public const string Record = "cluster.json";
    public const string Configuration = "cluster.conf";
    public const string Dump = "database.dump";
    public const string Roles = "roles.sql";

    private const string Checksums = "SHA256SUMS";

    /// <summary>The files of the server that operators maintain. A missing one is an empty part.</summary>
    public static readonly string[] Settings = ["/etc/quorate/environment", MachineFiles.TokensFile, OperatorDefinitions.Copy];

    private static readonly string[] Parts = [Release, Record, Configuration, Dump, Roles, .. Settings];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-backup-");

    /// <summary>A part that was never written is empty.</summary>
    public string this[string part]
    {
        get => File.Exists(PathOf(part)) ? File.ReadAllText(PathOf(part)) : "";
        set => File.WriteAllText(PathOf(part), value);
    }

    public string PathOf(string part) => Path.Combine(_directory.FullName, Path.GetFileName(part));

    /// <summary>Identifies the content.</summary>
    public string Digest() => Secrets.Derive(this[Checksums], "backup");

    /// <summary>Replaces an existing file only when the new one is complete.</summary>
    public void Save(string path)
    {
        Array.ForEach(Parts, part => File.AppendAllText(PathOf(part), ""));
        this[Checksums] = ComputeChecksums();
        string partial = $"{path}.{Guid.NewGuid():N}.partial";
        try
        {
            using FileStream file = new(partial, new FileStreamOptions
            {
                Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            using (TarWriter archive = new(new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true)))
            {
                foreach (string part in Parts.Append(Checksums))
                {
                    File.SetUnixFileMode(PathOf(part), UnixFileMode.UserRead | UnixFileMode.UserWrite);
                    archive.WriteEntry(PathOf(part), Path.GetFileName(part));
                }
            }

            file.Flush(flushToDisk: true);
            File.Move(partial, path, overwrite: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    /// <exception cref="SetupException">The file is not a complete backup.</exception>
    public void Load(string path)
    {
        using GZipStream content = new(File.OpenRead(path), CompressionMode.Decompress);
        try
        {
            using TarReader archive = new(content, leaveOpen: true);
            while (archive.GetNextEntry() is { } entry)
            {
                if (Parts.Append(Checksums).FirstOrDefault(part => Path.GetFileName(part) == entry.Name) is { } part)
                {
                    using FileStream target = File.Create(PathOf(part));
                    entry.DataStream?.CopyTo(target);
                }
            }

            // The decompressor checks its own checksum at the end.
            content.CopyTo(Stream.Null);
            if (this[Checksums] == ComputeChecksums())
            {
                return;
            }
        }
        catch (Exception damage) when (damage is InvalidDataException or EndOfStreamException or FileNotFoundException or FormatException
            or ArgumentException or OverflowException or NotSupportedException or InvalidOperationException)
        {
            // Reported below.
        }

        throw new SetupException($"{path} is damaged, or was not made by quorate backup; nothing was changed");
    }

    public void Dispose() => _directory.Delete(recursive: true);

    private string ComputeChecksums() => string.Concat(Parts.Select(part =>
    {
        using FileStream file = File.OpenRead(PathOf(part));
        return $"{Convert.ToHexStringLower(SHA256.HashData(file))}  {Path.GetFileName(part)}\n";
    }));
}
