using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Quorate.Hosting.Files;
using Quorate.Rmtab.Core.Locks;
using Quorate.Rmtab.Service.Tables;

namespace Quorate.Rmtab.Service.Locks;

/// <summary>Records of statd as it and <c>sm-notify</c> keep them: a file for each client in <c>sm</c>, and the state number beside it.</summary>
/// <param name="path">Where both are.</param>
/// <param name="hosts">The directory <c>sm</c>.</param>
/// <param name="isStatds">Whether statd or <c>sm-notify</c> use it too. They are no superusers, and have to read and replace what is here.</param>
/// <param name="writing">Held while a file is replaced: several exports come at once, and the clients of one are often those of the other.</param>
/// <remarks>Source: environment.md 4b. All calls throw <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> where a disk refuses.</remarks>
internal sealed partial class StatdDirectory(string path, string hosts, bool isStatds, Lock writing)
{
    /// <summary>Entries that are looked at. No server has as many clients; a directory that clients write to may have any number.</summary>
    private const int HostsMax = 10_000;

    /// <summary>In bytes. A client has one line for each name by which it knows its server.</summary>
    private const int RecordLengthMax = 64 * 1024;

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The directory with one record for each lock holder.</summary>
    public string Hosts { get; } = hosts;

    /// <summary>Where <c>sm-notify</c> moves those whom it has yet to reach.</summary>
    private string Awaited => Path.Combine(path, "sm.bak");

    private string Number => Path.Combine(path, "state");

    /// <summary>One for statd or <c>sm-notify</c>.</summary>
    public static StatdDirectory At(string path, Lock writing) => new(path, Path.Combine(path, "sm"), isStatds: true, writing);

    /// <summary>This node's: Debian has them in the directory of NFS, Red Hat in <c>statd</c> below it.</summary>
    public static StatdDirectory OfSystem(string nfsDirectory, Lock writing)
    {
        string below = Path.Combine(nfsDirectory, "statd");
        return At(Directory.Exists(Path.Combine(below, "sm")) ? below : nfsDirectory, writing);
    }

    public void Create()
    {
        Directory.CreateDirectory(Hosts);
        Directory.CreateDirectory(Awaited);
    }

    /// <summary>Empty where there is no such directory. Whatever is no ordinary file is no record, and left alone.</summary>
    public ImmutableArray<MonitoredHost> Read() => !Directory.Exists(Hosts)
        ? []
        : [.. new DirectoryInfo(Hosts).EnumerateFiles().Take(HostsMax)
            .Where(static file => FileStatus.Of(file.FullName, isLinkFollowed: false) is { IsRegular: true })
            .Select(static file => new MonitoredHost(file.Name, SecondOf(file.LastWriteTimeUtc)))];

    /// <summary>0 where there is none.</summary>
    public uint ReadNumber()
    {
        using HeldPath? file = HeldPath.FindFile(Number);
        return file?.Read(sizeof(uint)) is { Length: sizeof(uint) } bytes ? BinaryPrimitives.ReadUInt32LittleEndian(bytes) : 0;
    }

    /// <summary>Writes it where it is greater: it never goes back.</summary>
    public void RaiseNumber(uint number)
    {
        byte[] bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, number);
        lock (writing)
        {
            if (number > ReadNumber())
            {
                DurableFile.Replace(Number, bytes, Private);
                GiveToStatd(Number);
            }
        }
    }

    /// <summary>Copies records from elsewhere, with their times. Those that are gone there by now are left out.</summary>
    public void Adopt(StatdDirectory source, IEnumerable<MonitoredHost> adopted)
    {
        // statd may lay a link in place of its directory, where what is around belongs to it as well. The one of a file system is held already.
        using HeldPath? held = isStatds ? HeldPath.OpenDirectory(Hosts) : null;
        string place = held?.Path ?? Hosts;
        foreach (MonitoredHost host in adopted)
        {
            if (source.Find(host) is { } record)
            {
                string copy = Path.Combine(place, host.Name);
                lock (writing)
                {
                    DurableFile.Replace(copy, record, Private);
                    GiveToStatd(copy);
                    File.SetLastWriteTimeUtc(copy, host.WrittenAt.UtcDateTime);
                }
            }
        }
    }

    /// <summary>Drops records.</summary>
    public void Forget(IEnumerable<MonitoredHost> forgotten)
    {
        foreach (MonitoredHost host in forgotten)
        {
            File.Delete(Path.Combine(Hosts, host.Name));
        }
    }

    /// <summary>
    /// Gives <c>sm</c> and <c>sm.bak</c> to whom another's records belong, whose user <c>sm-notify</c> becomes. Before that it moves what is in one of them to
    /// the other as a superuser, so that user must not be able to lay links in their place: the directory around them is none of his.
    /// </summary>
    /// <exception cref="IOException">One of them is no directory, but a link for example.</exception>
    public void BelongToOwnerOf(StatdDirectory other)
    {
        // Earlier versions gave it away as well.
        GiveToOwnerOf(Path.GetDirectoryName(path) ?? "/", path);
        foreach (string place in new[] { Hosts, Awaited })
        {
            HeldPath.OpenDirectory(place).Dispose(); // throws where it is none
            GiveToOwnerOf(other.Hosts, place);
        }
    }

    /// <summary>Whole seconds: some file systems keep no more, and what was copied to them would look older for ever.</summary>
    private static DateTimeOffset SecondOf(DateTime time) => DateTimeOffset.FromUnixTimeSeconds(new DateTimeOffset(time).ToUnixTimeSeconds());

    private byte[]? Find(MonitoredHost host)
    {
        using HeldPath? record = HeldPath.FindFile(Path.Combine(Hosts, host.Name));
        return record?.Read(RecordLengthMax);
    }

    private void GiveToStatd(string file)
    {
        if (isStatds)
        {
            GiveToOwnerOf(Hosts, file);
        }
    }

    private static void GiveToOwnerOf(string directory, string file)
    {
        if (FileStatus.Of(directory, isLinkFollowed: false) is { } status && ChangeOwner(file, status.Owner, status.Group) != 0)
        {
            throw SystemError.Last();
        }
    }

    [LibraryImport("libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint owner, uint group);
}
