using System.Net.NetworkInformation;

namespace Quorate.Cli.Setup;

/// <summary>Checks a machine before its first change, and reports all problems together.</summary>
internal static class Preflight
{
    /// <summary>So many of the <see cref="StateDirectories"/> come first, and exist on every node.</summary>
    private const int NodeDirectories = 2;

    public static readonly string[] StateDirectories =
        [.. "node rmtab quorum etcd postgresql rabbitmq pair".Split(' ').Select(name => $"/var/lib/quorate-{name}")];

    /// <param name="role">What the machine is to run.</param>
    /// <param name="cancellation">Ends the checks.</param>
    /// <param name="isNode">It runs a node of this cluster already.</param>
    public static async Task<List<string>> CheckAsync(MachineRole role, CancellationToken cancellation, bool isNode = false)
    {
        List<string> problems =
            [.. BusyPorts(role, isNode).Select(port => $"TCP port {port} is in use; see ss -ltnp 'sport = {port}'")];
        if (!Directory.Exists("/run/systemd/system"))
        {
            problems.Add("systemd is not running on this machine");
        }

        problems.AddRange(role.IsWitness ? [] : OtherClusters.Running());
        await OtherClusters.WarnOfEnabledAsync(cancellation);
        string[] shared = role.IsServer || role.IsWitness ? ["/etc/quorate", "/etc/cluster"] : [];
        problems.AddRange(shared.Where(path => Directory.Exists(path) && !File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherExecute))
            .Select(path => $"the daemons' users cannot enter {path}; run chmod go+x {path}"));
        problems.AddRange((isNode ? StateDirectories.Skip(NodeDirectories) : StateDirectories.Append(MachineFiles.SecretsDirectory))
            .Where(directory => Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any())
            .Select(directory => $"{directory} has files of another installation; move it away if that is no longer used"));
        (bool IsMissing, string Package)[] packages =
        [
            (!File.Exists(RabbitCluster.Control), "quorate"),
            (!Directory.Exists("/usr/lib/ocf"), "resource-agents"),
            ((role.RunsDatabase || role.IsWitness) && SystemProgram.Find("etcd") is null, "etcd-server"),
            (role.RunsDatabase && SystemProgram.Find("patroni") is null, "patroni and python3-etcd"),
            (role.RunsDatabase && await PatroniCluster.FindProgramsAsync(role.PostgresVersion, cancellation) is null,
                role.PostgresVersion is { } version ? $"postgresql {version}, as on the other servers" : "postgresql (15 or later)"),
            (role.RunsBroker && !File.Exists(RabbitCluster.Server), "rabbitmq-server"),
        ];
        problems.AddRange(packages.Where(entry => entry.IsMissing).Select(entry => $"a package is missing; install {entry.Package}"));
        string?[] names = await Task.WhenAll(role.Servers.Union(role.PlannedNodes)
            .Select(name => NetworkChecks.CheckNameAsync(name, role.Node, role.Servers.Contains(name), cancellation)));
        problems.AddRange(names.OfType<string>());
        return problems;
    }

    public static void Require(IEnumerable<string?> problems)
    {
        if (problems.OfType<string>().ToArray() is { Length: > 0 } found)
        {
            throw new SetupException($"checks failed, and nothing was changed:\n  {string.Join("\n  ", found)}");
        }
    }

    private static IEnumerable<int> BusyPorts(MachineRole role, bool isNode)
    {
        (bool IsNeeded, int[] Numbers)[] ports =
        [
            (!isNode && !role.IsWitness, [Ports.Executor, Ports.Rmtab]),
            (role.IsWitness, [Ports.Quorum, Ports.QuorumLocal, Ports.Setup, Ports.Etcd, Ports.EtcdPeer]),
            (role.IsPair, [Ports.Pair, Ports.EtcdRoute, Ports.AmqpLocal]),
            (role.IsServer, [Ports.Scheduler, Ports.Quorum, Ports.Setup, Ports.SchedulerLocal, Ports.QuorumLocal]),
            (role.RunsDatabase, [Ports.Etcd, Ports.EtcdPeer, Ports.Postgres, Ports.Patroni]),
            // Not the port mapper's: rabbitmqctl leaves one running, and the broker can use that.
            (role.RunsBroker, [Ports.Amqp, Ports.Erlang]),
        ];
        return ports.Where(entry => entry.IsNeeded).SelectMany(entry => entry.Numbers)
            .Intersect(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port));
    }
}
