namespace Quorate.Executor.Guard.Verification;

/// <summary>Translates a device given by label or UUID to the link that udev creates for it.</summary>
internal static class DeviceTag
{
    /// <summary>The link in /dev/disk; <paramref name="source"/> itself if it is no tag.</summary>
    public static string PathOf(string source) => source.Split(['=', ' '], 2) switch
    {
        ["LABEL" or "-L" or "--label", var label] => Link("label", label),
        ["UUID" or "-U" or "--uuid", var uuid] => Link("uuid", uuid),
        ["PARTLABEL", var label] => Link("partlabel", label),
        ["PARTUUID", var uuid] => Link("partuuid", uuid),
        _ => source,
    };

    private static string Link(string kind, string value) => $"/dev/disk/by-{kind}/{string.Concat(value.Trim('"').Select(Encode))}";

    private static string Encode(char letter) =>
        !char.IsAscii(letter) || char.IsAsciiLetterOrDigit(letter) || "#+-.:=@_".Contains(letter) ? $"{letter}" : $"\\x{(int)letter:x2}";
}
