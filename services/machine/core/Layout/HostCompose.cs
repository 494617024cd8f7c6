using Quorate.Machine.Core.Pair;

namespace Quorate.Machine.Core.Layout;

/// <summary>Generates the Compose file of a container host (decision 0044). Units in the container "machine" start the others.</summary>
internal static class HostCompose
{
    /// <summary>Has all state. The path is the same on the host and in the container "machine".</summary>
    public const string Directory = "/var/lib/quorate-host";

    public const string File = $"{Directory}/compose.yaml";

    /// <summary>Replaces the image's drop-in of this name, so that a witness runs its quorum replica in its only container.</summary>
    public const string WitnessDropIn = "/etc/systemd/system/quorate-quorum.service.d/20-container.conf";

    private const string Socket = "/var/run/docker.sock:/var/run/docker.sock";
    private const string Reports = $"/run/quorate-host/repair:{MachinePaths.RepairDirectory}";
    private const string PairFiles = $"/run/quorate-host/pair:{PairStatus.Directory}";

    /// <param name="layout">Null before init or join.</param>
    public static string Of(MachineLayout? layout) => string.Join('\n', (string[])
    [
        $"{MachineFiles.Notice} Put your own in compose.override.yaml.", "services:", .. Machine(),
        .. layout is { Role.IsWitness: false } ? Daemons(layout) : [], "",
    ]);

    private static string[] Daemons(MachineLayout layout) =>
        [.. layout.Replicas.SelectMany(replica => Replica(replica.Unit["quorate-".Length..])), .. Node(), .. Rmtab()];

    private static string[] Machine() => Service(
        "machine",
        [
            "entrypoint: [/usr/lib/quorate/host/boot]", "restart: always", "stop_signal: SIGRTMIN+3", "shm_size: 256m",
            $"working_dir: {Directory}",
            "cap_add: [SYS_ADMIN, SYS_NICE, SYS_PTRACE]", "security_opt: ['apparmor:unconfined', 'label:disable']",
        ],
        [
            Socket, Reports, "/etc/hosts:/etc/hosts", "./etc:/etc/quorate", "./cluster:/etc/cluster", "./units:/etc/systemd/system",
            "./lib:/var/lib", "./journal:/var/log/journal", $".:{Directory}", PairFiles,
        ]);

    private static string[] Replica(string name) => Daemon(
        name,
        ["read_only: true", "cap_drop: [ALL]", "cap_add: [SETGID, SETUID, SYS_NICE]", "security_opt: [no-new-privileges, 'label:disable']"],
        name == "quorum" ? [State(name), $"{PairFiles}:ro"] : [$"{Reports}:ro"]);

    /// <summary>It sees the host's processes, block devices and watchdog, and the host sees its mounts.</summary>
    private static string[] Node() => Daemon(
        "node",
        [
            "pid: host", "cap_add: [IPC_LOCK, NET_ADMIN, SYS_ADMIN, SYS_NICE, SYS_PTRACE]",
            "security_opt: ['apparmor:unconfined', 'label:disable']", "device_cgroup_rules: ['b *:* rwm', 'c 10:130 rw', 'c 10:237 rw']",
        ],
        [State("node"), Socket, "/dev:/dev", "/srv:/srv:rshared", "/mnt:/mnt:rshared", "./docker:/root/.docker"]);

    private static string[] Rmtab() => Daemon(
        "rmtab", ["read_only: true", "security_opt: [no-new-privileges, 'label:disable']"],
        [State("rmtab"), "/srv:/srv:rslave", "/mnt:/mnt:rslave", "/var/lib/nfs:/var/lib/nfs"]);

    private static string State(string name) => $"./lib/quorate-{name}:/var/lib/quorate-{name}";

    private static string[] Daemon(string name, string[] settings, string[] volumes) => Service(
        name,
        [$"entrypoint: [/usr/lib/quorate/host/daemon, {name}]", "profiles: [units]", .. settings],
        [
            "/etc/hosts:/etc/hosts:ro", "./etc:/etc/quorate:ro", "./cluster:/etc/cluster:ro", $"./settings/{name}:/settings:ro",
            $"/run/quorate-host/repair/watchdog/{name}:/run/watchdog", .. volumes,
        ]);

    private static string[] Service(string name, string[] settings, string[] volumes)
    {
        string[] lines =
        [
            "image: ${QUORATE_IMAGE}", $"container_name: quorate-{name}", "network_mode: host", "tmpfs: ['/run:exec,mode=755', /tmp]",
            "cpu_shares: 16384", "oom_score_adj: ${QUORATE_OOM_SCORE}", "stop_grace_period: 15m", "logging: {driver: local}",
            .. settings, "volumes:", .. volumes.Select(volume => $"  - {volume}"),
        ];
        return [$"  {name}:", .. lines.Select(line => $"    {line}")];
    }
}
