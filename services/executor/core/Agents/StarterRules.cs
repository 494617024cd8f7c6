using System.Text.RegularExpressions;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Says where an operating system can be configured to start each kind of resource.</summary>
internal static class StarterRules
{
    private static readonly string[] Jobs =
    [
        "/etc/rc.local", "/etc/crontab", "/etc/anacrontab", "/etc/cron.d", "/etc/cron.hourly", "/etc/cron.daily", "/etc/cron.weekly",
        "/etc/cron.monthly", "/var/spool/cron", "/etc/monit/conf.d", "/etc/monit/conf-enabled", "/etc/monit.d",
    ];

    private static readonly string[] Networks =
    [
        "/etc/network/interfaces", "/etc/network/interfaces.d", "/etc/systemd/network", "/run/systemd/network",
        "/etc/NetworkManager/system-connections", "/etc/sysconfig/network-scripts",
    ];

    /// <summary>The lines of configuration files that would start the resource; null if no file can.</summary>
    public static FileSearch? SearchOf(AgentInvocation run)
    {
        string Value(string name) => run.Environment.GetValueOrDefault($"OCF_RESKEY_{name}", "").TrimEnd('/');
        return run switch
        {
            { Class: AgentClass.Systemd } => Job(run.Type.Replace(".service", "", StringComparison.Ordinal)),
            { Class: AgentClass.Lsb } => Job(run.File.Split('/')[^1]),
            { Type: "Filesystem" } => Mount(Value("directory"), Value("fstype") == "btrfs" ? "" : Value("device")),
            { Type: "bind-mount" } => Mount(Value("mountpoint"), ""),
            { Type: "exportfs" } => new(
                ["/etc/exports", "/etc/exports.d"], $@"^\s*""?{Field(Value("directory"))}/?""?(\s|$)", "exports it", "Remove that line."),
            { Type: "IPaddr2" or "IPaddr" or "IPv6addr" } => new(
                Networks, $@"(?i)^\s*(address\d*|ipaddr\d*|ipv6addr|(post-)?up\s.*\saddr\w*\s+add)[\s=""]+"
                    + $@"{Field((Value("ip") + Value("ipv6addr")).Split('/')[0])}([/\s""]|$)",
                "assigns the address", "Remove the address from that file."),
            _ => null,
        };
    }

    /// <summary>The units with which distributions start the same software.</summary>
    public static string[] PackagedUnitsOf(AgentInvocation run) => run.Type switch
    {
        "apache" => ["apache2", "httpd"],
        "mysql" => ["mariadb", "mysqld"],
        "pgsql" => ["postgresql"],
        "redis" => ["redis-server"],
        "samba" or "smb" => ["smbd"],
        "tomcat" => ["tomcat9", "tomcat10"],
        "named" or "slapd" or "nginx" or "postfix" => [run.Type],
        _ => [],
    };

    private static FileSearch Job(string name) => new(
        Jobs, $@"^[^#]*(systemctl\s+(-\S+\s+)*(re|reload-or-re)?start\s+([\w@.-]+\s+)*{Regex.Escape(name)}(\.service)?(?![\w@.-])"
            + $@"|(?<![\w@.-]){Regex.Escape(name)}\s+(re)?start\b)",
        "has a command that starts it", "Remove that command.");

    /// <summary>systemd ignores <c>noauto</c> in an entry that has one of these options of its own.</summary>
    private static FileSearch Mount(string directory, string device) => new(
        ["/etc/fstab"],
        $@"^\s*([^#\s]\S*\s+{Field(directory)}/?|{Field(device.IndexOfAny(['/', '=']) < 0 ? "" : device)}\s+\S+)\s++"
            + @"(?:(?!\S+\s+(\S*,)?noauto(,|\s|$))|\S+\s+\S*x-systemd\.(automount|wanted-by|required-by))",
        "mounts it", "Remove that line, or give it the option noauto and no x-systemd option.");

    /// <summary>Matches a value, also with the escapes of fstab(5). An empty value matches nothing.</summary>
    private static string Field(string value) =>
        value.Length == 0 ? "(?!)" : Regex.Escape(value).Replace(@"\ ", @"( |\\040)", StringComparison.Ordinal);

    /// <param name="Paths">Files and directories, which need not exist.</param>
    /// <param name="Pattern">A Perl-compatible regular expression for one line.</param>
    /// <param name="Effect">Completes a sentence that begins with the file's name.</param>
    /// <param name="Remedy">What the operator should do.</param>
    internal sealed record FileSearch(string[] Paths, string Pattern, string Effect, string Remedy);
}
