using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Tests.Integration.Executor;

namespace Quorate.Tests.Integration.Daemons;

/// <summary>A real executor and guard in private mount, network, IPC and PID namespaces, with an empty /srv, /run and /var/log.</summary>
internal sealed class DaemonNode : IAsyncDisposable
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    private string _digest = "";
    private string _services = "";
    private long _epoch;

    private DaemonNode()
    {
        Node.Agent("guard", $$"""
            exec unshare --mount --net --ipc --pid --fork --kill-child --mount-proc /bin/sh -ec '
            for d in /srv /run /var/log /usr/local/sbin /var/lib/samba /var/cache/samba /var/cache/bind /var/lib/mysql; do
              [ ! -d $d ] || mount -t tmpfs -o mode=755 none $d
            done
            mkdir /run/lock
            ip link set lo up; ip link add q0 type veth peer name q1; ip addr add 10.77.0.1/24 brd + dev q0
            ip link set q1 up; ip link set q0 up
            "$0" "$@"; exit' {{Node.GuardFile}} "$@"
            """, "namespaces");
        Node.GuardFile = Path.Combine(Node.Root, "agents", "namespaces", "guard");
    }

    public ExecutingNode Node { get; } = new() { MoreAgents = ["/usr/lib/ocf"], TtlMilliseconds = 60_000 };

    /// <summary>Additional NAME=VALUE settings for <see cref="AgentAsync"/>.</summary>
    public List<string> Variables { get; } = [];

    public static async Task<DaemonNode> StartAsync()
    {
        DaemonNode node = new();
        await node.Node.StartAsync();
        return node;
    }

    public void Configure(string services) => _digest = Node.ConfigureServices(_services = services);

    public async Task<OperationEnded> OrderAsync(NodeAction action, string service) =>
        await Node.OrderAsync(action, ++_epoch, _digest, service: new ServiceName($"service:{service}"));

    /// <summary>Asserts that the operation succeeds and leaves the service in the given state.</summary>
    public async Task ExpectAsync(NodeAction action, string service, bool isRunning)
    {
        OperationEnded ended = await OrderAsync(action, service);
        Assert.True(ended.Outcome == OperationOutcome.Succeeded && ended.IsRunning == isRunning, $"{action} {service}: {ended}");
    }

    /// <summary>Runs an agent without the guard, whose cleanup of the service's processes would hide an incomplete stop.</summary>
    public Task<(int ExitCode, string Output, string Errors)> AgentAsync(string label, string action, int depth = 0, bool isDebians = false)
    {
        string text = $"""
            <cluster name="c" config_version="1">
            <clusternodes><clusternode name="n1" nodeid="1"/></clusternodes><rm>{_services}</rm></cluster>
            """;
        ResourceNode resource = ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration!.Services
            .SelectMany(service => ResourceOrder.Start(service.Tree)).Single(each => each.Label == label);
        AgentInvocation run = InvocationOf.Action(resource, action, depth)!;
        string file = isDebians ? $"/usr/lib/ocf/resource.d/heartbeat/{run.Type}"
            : Path.Combine(AppContext.BaseDirectory, "agents", "quorate", ReplacementAgent.Of(run) ?? run.Type);
        string[] variables = [.. run.Environment.Select(variable => $"{variable.Key}={variable.Value}"), .. Variables];

        // Debian's agents leave their output open in the server they start.
        string[] redirect = isDebians ? ["sh", "-c", "\"$@\" >/srv/agent.log 2>&1 || { cat /srv/agent.log >&2; exit 1; }", "sh"] : [];
        return RunAsync([.. variables, "OCF_ROOT=/usr/lib/ocf", $"HA_RSCTMP={Node.Root}/state/tmp", .. redirect, file, action]);
    }

    public async Task ExpectAgentAsync(int exitCode, string label, string action, int depth = 0, bool isDebians = false)
    {
        (int actual, _, string errors) = await AgentAsync(label, action, depth, isDebians);
        Assert.True(actual == exitCode, $"{action} of {label} at depth {depth} returned {actual}: {errors}");
    }

    /// <summary>Runs a script in the namespaces and asserts that it succeeds. $SCRIPTS is the directory of the test scripts.</summary>
    public async Task<string> ShellAsync(string script)
    {
        (int exitCode, string output, string errors) = await RunAsync([$"SCRIPTS={Scripts()}", "bash", "-ec", script]);
        Assert.True(exitCode == 0, $"{script} returned {exitCode}: {output} {errors}");
        return output.Trim();
    }

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    private static string Scripts()
    {
        DirectoryInfo folder = new(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "Quorate.slnx")))
        {
            folder = folder.Parent ?? throw new InvalidOperationException("the tests run outside the repository");
        }

        return Path.Combine(folder.FullName, "tests", "Integration", "Daemons");
    }

    private async Task<(int ExitCode, string Output, string Errors)> RunAsync(string[] command)
    {
        string[] arguments =
        [
            $"--target={Node.GuardId}", "--mount", "--net", "--ipc", $"--pid=/proc/{Node.GuardId}/ns/pid_for_children",
            "env", "-i", "PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin", .. command,
        ];
        ProcessStartInfo start = new("nsenter", arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using Process process = Process.Start(start)!;
        using CancellationTokenSource limit = new(CommandTimeout);
        Task<string> errors = process.StandardError.ReadToEndAsync(limit.Token);
        string output = await process.StandardOutput.ReadToEndAsync(limit.Token);
        await process.WaitForExitAsync(limit.Token);
        return (process.ExitCode, output, await errors);
    }
}
