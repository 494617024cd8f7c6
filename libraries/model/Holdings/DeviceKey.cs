namespace Quorate.Model.Holdings;

/// <summary>
/// Canonical names of block devices, as <c>SCHEME/DEVICE[/PART]</c>. Within a scheme, different keys are different devices. A path in no
/// known scheme may be a link to anything, and remains a path.
/// </summary>
internal static class DeviceKey
{
    private const string Partition = "-part";

    private static readonly string[] LetteredDisks = ["sd", "vd", "xvd", "hd", "dasd", "mpath"];
    private static readonly string[] NumberedDisks = ["nvme", "mmcblk", "loop", "nbd", "rbd", "md", "drbd", "dm-", "pmem"];
    private static readonly string[] LinkDirectories = ["disk", "block", "md", "cciss", "mpath", "zvol", "rbd", "shm", "loop", "drbd"];

    /// <summary>The key of a mount's source; null for one that is no device, such as <c>tmpfs</c> or <c>host:/export</c>.</summary>
    public static string? Of(string device) => device.Trim().Split(['=', ' '], 2) switch
    {
        ["LABEL" or "-L" or "--label", var label] => Tagged("label", label),
        ["UUID" or "-U" or "--uuid", var uuid] => Tagged("uuid", uuid),
        ["PARTLABEL", var label] => Tagged("partlabel", label),
        ["PARTUUID", var uuid] => Tagged("partuuid", uuid),
        _ => device.StartsWith('/') ? OfPath(Spelling.OfPath(device)) : null,
    };

    public static string OfVolume(string group, string? volume) => string.IsNullOrEmpty(volume) ? $"lvm/{group}" : $"lvm/{group}/{volume}";

    public static string OfDrbd(string resource) => $"drbd-resource/{resource}";

    private static string OfPath(string path) => path.Split('/') switch
    {
        ["", "dev", "disk", "by-label" or "by-uuid" or "by-partlabel" or "by-partuuid", var tag] parts => Tagged(parts[3][3..], tag),
        ["", "dev", "disk", "by-id", var id] when id.StartsWith("dm-name-", StringComparison.Ordinal) => OfMapped(id["dm-name-".Length..]),
        ["", "dev", "disk", "by-id", var id] when id.StartsWith("wwn-", StringComparison.Ordinal) => $"wwn/{WithPartition(id)}",
        ["", "dev", "disk", var directory, var link] => $"/dev/disk/{directory}/{WithPartition(link)}",
        ["", "dev", "drbd", "by-res", .. var resource] => OfDrbd(string.Join('/', resource)),
        ["", "dev", "mapper", var name] => OfMapped(name),
        ["", "dev", var name] => OfKernelName(name) ?? path,
        ["", "dev", var group, var volume] when !LinkDirectories.Contains(group) => OfVolume(group, volume),
        _ => path,
    };

    /// <summary>A label is escaped as udev escapes it in /dev/disk/by-label.</summary>
    private static string Tagged(string scheme, string value) => scheme.EndsWith("uuid", StringComparison.Ordinal)
        ? $"{scheme}/{value.Trim('"').ToUpperInvariant()}"
        : $"{scheme}/{string.Concat(value.Trim('"').Select(Escaped))}";

    private static string Escaped(char letter) =>
        !char.IsAscii(letter) || char.IsAsciiLetterOrDigit(letter) || "#+-.:=@_\\".Contains(letter, StringComparison.Ordinal)
            ? $"{letter}"
            : $"\\x{(int)letter:x2}";

    private static string WithPartition(string name) =>
        name.LastIndexOf(Partition, StringComparison.Ordinal) is > 0 and var cut && IsNumber(name[(cut + Partition.Length)..])
            ? $"{name[..cut]}/{name[(cut + Partition.Length)..]}"
            : name;

    /// <summary>The device mapper joins group and volume with a hyphen, and doubles the hyphens within either.</summary>
    private static string OfMapped(string name)
    {
        string disk = WithPartition(name);
        return disk.Replace("--", "\0", StringComparison.Ordinal).Split('-') is [var group, var volume]
            ? OfVolume(group.Replace('\0', '-'), volume.Replace('\0', '-'))
            : OfKernelName(disk) ?? $"mapper/{disk}";
    }

    /// <summary><c>sdb1</c> is <c>sd/b/1</c>, and <c>nvme0n1p2</c> is <c>nvme/0n1/2</c>; null for any other name.</summary>
    private static string? OfKernelName(string name)
    {
        if (FamilyOf(name, LetteredDisks, char.IsAsciiLetterLower) is { } lettered)
        {
            string disk = string.Concat(name[lettered.Length..].TakeWhile(char.IsAsciiLetterLower));
            string partition = name[(lettered.Length + disk.Length)..].TrimStart('/');
            return partition.Length == 0 ? $"{lettered}/{disk}" : IsNumber(partition) ? $"{lettered}/{disk}/{partition}" : null;
        }

        return FamilyOf(name, NumberedDisks, char.IsAsciiDigit) is { } numbered
            ? $"{numbered}/{name[numbered.Length..].Replace('p', '/')}"
            : null;
    }

    private static string? FamilyOf(string name, string[] families, Func<char, bool> isNext) => families.FirstOrDefault(
        family => name.Length > family.Length && name.StartsWith(family, StringComparison.Ordinal) && isNext(name[family.Length]));

    private static bool IsNumber(string text) => text.Length > 0 && text.All(char.IsAsciiDigit);
}
