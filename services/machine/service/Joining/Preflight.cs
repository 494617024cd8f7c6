using System.Net;
using System.Net.NetworkInformation;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;

namespace Quorate.Machine.Service.Joining;

/// <summary>Checks a machine before its first change, and reports all problems together.</summary>
internal static class Preflight
{
    /// <summary>So many of the <see cref="MachinePaths.StateDirectories"/> come first, and exist on every node.</summary>
    private const int NodeDirectories = 2;

    /// <param name="role">What the machine is to run.</param>
    /// <param name="address">See <see cref="MachineState.Address"/>.</param>
    /// <param name="isNode">It runs a node of this cluster already.</param>
    public static async Task<List<string>> CheckAsync(MachineRole role, IPAddress? address, LocalMachine machine, bool isNode = false)
    {
        List<string> problems =
            [.. BusyPorts(role, isNode).Select(port => $"TCP port {port} is in use; see ss -ltnp 'sport = {port}'")];
        if (!Directory.Exists("/run/systemd/system"))
        {
            problems.Add("systemd is not running on this machine");
        }

        problems.AddRange(role.IsWitness ? [] : OtherClusters.Running());
        await OtherClusters.WarnOfEnabledAsync(machine);
        string[] shared = role.IsServer || role.IsWitness ? ["/etc/quorate", "/etc/cluster"] : [];
        problems.AddRange(shared.Where(path => Directory.Exists(path) && !File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherExecute))
            .Select(path => $"the daemons' users cannot enter {path}; run chmod go+x {path}"));
        problems.AddRange((isNode
            ? MachinePaths.StateDirectories.Skip(NodeDirectories) : MachinePaths.StateDirectories.Append(MachineFiles.SecretsDirectory))
            .Where(directory => Directory.Exists(directory) && Directory.EnumerateFileSystemEntries(directory).Any())
            .Select(directory => $"{directory} has files of another installation; move it away if that is no longer used"));
        Distribution distribution = Distribution.Of(machine.Host.Read);
        (bool IsMissing, string Package)[] packages =
        [
            (!File.Exists(RabbitCluster.Control), "quorate"),
            (!Directory.Exists("/usr/lib/ocf"), "resource-agents"),
            ((role.RunsDatabase || role.IsWitness) && SystemProgram.Find("etcd") is null, distribution.Etcd),
            (role.RunsDatabase && SystemProgram.Find("patroni") is null, distribution.Patroni),
            (role.RunsDatabase && !File.Exists("/usr/bin/python3"), "python3"),
            (role.RunsDatabase && await DatabasePrograms.FindAsync(role.PostgresVersion, machine) is null,
                distribution.Postgres(role.PostgresVersion)),
            (role.RunsBroker && BrokerPrograms.Find() is null, distribution.Broker),
        ];
        problems.AddRange(packages.Where(entry => entry.IsMissing).Select(entry => $"a package is missing; install {entry.Package}"));
        string?[] names = await Task.WhenAll(role.Servers.Union(role.PlannedNodes)
            .Select(name => NetworkChecks.CheckNameAsync(name, role.Node, role.Servers.Contains(name), machine.Cancellation, role.IsIpv6)));
        problems.AddRange(names.Append(await NetworkChecks.CheckOwnAddressAsync(role, address, machine.Cancellation)).OfType<string>());
        // A cluster that already runs this version only gets the warning below, so that a lost server can still be replaced.
        if (role is { RunsDatabase: true, PostgresVersion: null } && await EngineVersions.CheckNewestPostgresAsync(machine) is { } mismatch)
        {
            problems.Add(mismatch);
        }

        foreach (ServerProblem found in problems.Count == 0 ? await EngineVersions.CheckAsync(role, machine) : [])
        {
            machine.Host.Log(LogEvent.Warning, $"{found.Text}. {found.Remedy}");
        }

        return problems;
    }

    /// <summary>A second cluster with the same nodes would run the same services, and fence the machines of the first.</summary>
    public static Task<string?[]> FindMembersAsync(ClusterRecord cluster, IEnumerable<string> names, LocalMachine machine) =>
        Task.WhenAll(names.Select(async name =>
        {
            Task<SetupResponse> request = SetupChannel.SendAsync(
                new(name, Ports.Setup), SetupChannel.Trusting(cluster.Authority, name), new(SetupRequest.Fetch, "", ""),
                machine.Cancellation);
            return await request.OrNullAsync() is null && request.Exception?.InnerException is not SetupException { IsForeign: true } ? null
                : $"{name} responds, and belongs to a cluster. To add this machine to that one, run quorate node token on a server, and "
                    + $"here: quorate join --replace TOKEN. To give that cluster up, run on {name}: quorate node remove {name} --force";
        }));

    private static IEnumerable<int> BusyPorts(MachineRole role, bool isNode) =>
        role.OwnPorts().Concat(isNode || role.IsWitness ? [] : [Ports.Executor, Ports.Rmtab])
            .Intersect(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port));
}
