using System.Globalization;
using System.Net;
using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>Reports values that a resource's agent cannot use. Only the form is checked, because the nodes are out of reach here.</summary>
internal static class AttributeValues
{
    private const int BitsOfIPv4 = 32;
    private const int BitsOfIPv6 = 128;

    public static void Check(XAttribute attribute, string type, ProblemList problems)
    {
        (string name, string value) = (attribute.Name.LocalName, attribute.Value);
        if (value.Length == 0)
        {
            return;
        }

        if (type == "ocf" && !name.StartsWith('_'))
        {
            type = attribute.Parent?.Text("agent") ?? "";
            if ((type, name) is not (("heartbeat:IPaddr" or "heartbeat:IPaddr2", "ip") or ("heartbeat:Filesystem", "directory")))
            {
                return;
            }
        }

        if (IsBoolean(name) && BooleanText.Parse(value) is null && (name, value) is not ("force_unmount", "safe"))
        {
            problems.BadValue(attribute, "is not a boolean; write 1 or 0", ProblemCode.BadBoolean);
        }
        else if (IsSeconds(name) && Number(value) is null && (name, BooleanText.Parse(value)) is not ("sleeptime", false))
        {
            problems.BadValue(attribute, "is not a whole number of seconds; write it without a unit", ProblemCode.BadNumber);
        }
        else if (FaultOf(type, name, value) is { } fault)
        {
            problems.BadValue(attribute, fault);
        }
    }

    private static bool IsBoolean(string name) => name
        is "__enforce_timeouts" or "__trust_stop" or "nfslock" or "monitor_link" or "self_fence" or "force_unmount"
        or "force_fsck" or "no_unmount" or "quick_status" or "nfsrestart" or "allow_recover" or "no_kill"
        or "reserved" or "tunnelled" or "update_source" or "AUTOMATIC_RECOVER" or "STRICT_MONITORING" or "DBJ2EE_ONLY";

    private static bool IsSeconds(string name) => name
        is "sleeptime" or "startup_wait" or "shutdown_wait" or "start_timeout" or "shutdown_timeout" or "deep_probe_timeout"
        or "START_WAITTIME";

    private static string? FaultOf(string type, string name, string value) => (type, name) switch
    {
        ("ip", "address") or (_, "ip") => AddressFault(value),
        ("script" or "lsb", "file") when value.Contains('/') => PathFault(value),
        ("script" or "lsb", "file") =>
            "is not an absolute path; the start fails unless each node finds it in /etc/init.d or PATH. Write the full path",
        ("fs" or "clusterfs", "device") when value[0] is not ('/' or '-') && !IsDeviceTag(value) && value is not ("tmpfs" or "none") =>
            "is not an absolute path, LABEL=name or UUID=id, so the device cannot be found",
        ("fs" or "clusterfs", "fstype") when value is "gfs" or "gfs2" =>
            "needs a lock manager, which cman provided and Quorate does not; the mount fails unless dlm_controld runs on each node",
        ("clusterfs", "fstype") when value is "ext2" or "ext3" or "ext4" or "xfs" or "btrfs" =>
            "is not a cluster file system, so the start fails without the option ro; use the type fs",
        ("vm", "path") => value.Split(':', StringSplitOptions.RemoveEmptyEntries).Select(PathFault).FirstOrDefault(text => text != null),
        ("vm", "migrate") when value is not ("live" or "pause") => "is neither live nor pause",
        ("vm", "migration_mapping") when value.Split(',', StringSplitOptions.RemoveEmptyEntries).Any(pair => !pair.Contains(':')) =>
            "is not a list of the form node:host,node:host",
        ("systemd", "unit") when value[0] is '-' or '.' || value.AsSpan().ContainsAny("/ *?[") =>
            "is not a unit name such as nginx.service, so the resource cannot start",
        (not "apache", "config_file") or ("bind-mount", "source") => PathFault(value),
        (_, "mountpoint" or "directory" or "path" or "xmlfile" or "snapshot" or "server_root" or "home" or "named_working_dir")
            or (_, "tns_admin" or "lockfile" or "catalina_base" or "sybase_home" or "DIR_EXECUTABLE" or "DIR_PROFILE") => PathFault(value),
        (_, "__independent_subtree") when BooleanText.Parse(value) is null
            && !value.Trim().Equals("non-critical", StringComparison.OrdinalIgnoreCase) => "is not 0, 1 or 2 (non-critical); 0 is used",
        _ => null,
    };

    private static bool IsDeviceTag(string value) => value.Split('=') is ["LABEL" or "UUID" or "PARTLABEL" or "PARTUUID", not "", ..];

    private static string? PathFault(string path) => path switch
    {
        not ['/', ..] => "is not an absolute path; write the full path, beginning with /",
        [.., ' '] => "ends with a space, which is taken as part of the path",
        _ => null,
    };

    private static string? AddressFault(string value)
    {
        string[] parts = value.Split('/', 2);
        bool isIPv6 = parts[0].Contains(':');
        if (!IsAddress(parts[0]))
        {
            return "is not an IPv4 or IPv6 address, so the resource cannot start";
        }

        int bits = isIPv6 ? BitsOfIPv6 : BitsOfIPv4;
        return parts is [_, { Length: > 0 } prefix] && !(Number(prefix) <= bits) && (isIPv6 || !IsAddress(prefix))
            ? $"has a prefix length that is not a number from 0 to {bits}, so the resource cannot start"
            : null;
    }

    // IPAddress alone also accepts "10.1", octal numbers, and "[::1]:80".
    private static bool IsAddress(string text) =>
        text.All(letter => char.IsAsciiHexDigit(letter) || letter is '.' or ':')
        && IPAddress.TryParse(text, out IPAddress? address)
        && (text.Contains(':') || address.ToString() == text);

    private static int? Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
}
