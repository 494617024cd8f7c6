using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;

namespace Quorate.Tests.Integration.Guard;

/// <summary>A real guard with a shell script as its executor. tests/Install checks the unit under a real systemd.</summary>
[Trait("Level", "2")]
public sealed class When_the_guard_runs_as_a_unit : IAsyncLifetime
{
    private readonly GuardedNode _node = new();
    private Process? _guard;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _guard!.Kill();
        await _guard.WaitForExitAsync();
        _guard.Dispose();
        await _node.RemoveAsync();
    }

    [Fact]
    public async Task It_reports_readiness_and_hides_the_socket_from_the_executor()
    {
        using Socket systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"{_node.Root}/notify"));
        byte[] received = new byte[64];

        Start($"echo \"socket=$NOTIFY_SOCKET\" >>{_node.Root}/log; sleep 100", "60", $"NOTIFY_SOCKET={_node.Root}/notify");

        int length = await systemd.ReceiveAsync(received).WaitAsync(GuardedNode.Patience);
        await GuardedNode.UntilAsync(() => _node.Written.Length > 0, "the executor runs");
        Assert.Equal(("READY=1", "socket="), (Encoding.ASCII.GetString(received, 0, length), _node.Written[0]));
    }

    [Fact]
    public async Task An_executor_that_hangs_before_its_first_lease_is_replaced()
    {
        Start($"echo $$ >>{_node.Root}/log; sleep 100", "1");

        await GuardedNode.UntilAsync(() => _node.Written.Length > 1, "a second executor runs");

        Assert.False(GuardedNode.IsAlive(int.Parse(_node.Written[0], null)));
    }

    [Fact]
    public async Task An_executor_that_waits_for_quorum_is_kept()
    {
        GuardRequest keepalive = new GuardRequest.Lease { Incarnation = new Incarnation("any"), DeadlineMilliseconds = 0 };
        await File.WriteAllBytesAsync($"{_node.Root}/request", GuardLine.Write(keepalive));

        Start($"while cat {_node.Root}/request; do echo $$ >>{_node.Root}/log; sleep 0.1; done", "3");

        await GuardedNode.UntilAsync(() => _node.Written.Length > 40, "the timeout has passed");
        Assert.Single(_node.Written.Distinct());
    }

    /// <summary>The score is positive because a negative one needs CAP_SYS_RESOURCE, which containers lack.</summary>
    [Fact]
    public async Task Agents_inherit_neither_its_priority_nor_its_OOM_score()
    {
        string report = $"echo $(nice) $(cat /proc/self/oom_score_adj) >>{_node.Root}/log";
        _node.Agent("report", report);
        await File.WriteAllTextAsync($"{_node.Root}/request", "");
        Start($"head -n 1 >{_node.Root}/hello; {report}; tail -f {_node.Root}/request", "60", "nice", "-n-40", "choom", "-n", "300", "--");
        await GuardedNode.UntilAsync(() => _node.Written.Length > 0, "the executor runs");
        byte[] line = await File.ReadAllBytesAsync($"{_node.Root}/hello");
        GuardReport.Hello hello = Assert.IsType<GuardReport.Hello>(GuardLine.ReadReport(line.AsSpan(0, line.Length - 1), out _));
        AgentInvocation monitor = _node.Run("report", "monitor");

        await File.AppendAllBytesAsync($"{_node.Root}/request", GuardLine.Write(
            new GuardRequest.Run { Id = 1, Incarnation = hello.Incarnation, Service = GuardedNode.Web, Invocation = monitor }));

        await GuardedNode.UntilAsync(() => _node.Written.Length > 1, "the agent has run");
        Assert.Equal(["-20 300", "0 0"], _node.Written);
    }

    private void Start(string executor, string timeoutSeconds, params string[] prefix) => _guard = Process.Start("env",
    [
        .. prefix, GuardedNode.GuardFile, "--state", _node.StateDirectory, "--node", "n1", "--agents", _node.AgentDirectory,
        "--watchdog", "none", "--executor-timeout", timeoutSeconds, "--", "/bin/sh", "-c", executor,
    ]);
}
