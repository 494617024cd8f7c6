namespace Quorate.Executor.Core.Agents;

/// <summary>Reads the setting ON_BOOT of libvirt-guests. Its script has the default, which is "start" except on Debian.</summary>
internal static class GuestScript
{
    public const string DebianSettings = "/etc/default/libvirt-guests";
    public const string RedHatSettings = "/etc/sysconfig/libvirt-guests";

    /// <summary>An extended regular expression for an assignment.</summary>
    public const string Pattern = @"^\s*(export\s+)?ON_BOOT=";

    private static readonly string[] Scripts =
        ["/usr/libexec/libvirt-guests.sh", "/usr/lib/libvirt/libvirt-guests.sh", "/usr/lib64/libvirt/libvirt-guests.sh"];

    /// <summary>The files that may assign it, in the order in which they take effect.</summary>
    /// <param name="isEnabled">The unit is enabled. Every installation has the script, so its default counts only then.</param>
    public static string[] Files(bool isEnabled) => [.. isEnabled ? Scripts : [], DebianSettings, RedHatSettings];

    /// <param name="assignments">The lines of <see cref="Files"/> that match <see cref="Pattern"/>.</param>
    public static bool StartsGuests(string assignments) =>
        assignments.Split('\n', StringSplitOptions.RemoveEmptyEntries) is [.., var last]
        && last.Split('=', 2)[^1].Split(' ', '\t', ';')[0].Trim('"', '\'') == "start";
}
