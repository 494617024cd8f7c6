using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Hosting.Access;
using Quorate.Model.Resources;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Executor;

public sealed class When_a_node_is_inspected
{
    private static readonly AgentInvocation[] Checks =
    [
        .. Enumerable.Range(0, 100).Select(number => new AgentInvocation
        {
            Class = AgentClass.Ocf, Action = InstallationRules.Action, Resource = $"ocf:{number}", TimeoutMilliseconds = 1,
            Environment = ImmutableSortedDictionary<string, string>.Empty,
        }),
    ];

    private readonly ManualTimeProvider _time = new();
    private readonly Lock _gate = new();
    private int _runs;
    private string? _broken;

    [Fact]
    public async Task A_closed_port_is_reported_unless_it_may_be_closed()
    {
        using TcpListener open = new(IPAddress.Loopback, 0);
        using Socket closed = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        open.Start();
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        (int first, int second) = (((IPEndPoint)open.LocalEndpoint).Port, ((IPEndPoint)closed.LocalEndPoint!).Port);
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $"# a 1\na 127.0.0.1 {first}\nb 127.0.0.1 {second}\nc 127.0.0.1 {second} closed\n");

        BlockedConnection blocked = Assert.Single(await ConnectionCheck.RunAsync(file, CancellationToken.None));

        File.Delete(file);
        Assert.Equal(("b", "127.0.0.1", second), (blocked.From, blocked.To, blocked.Port));
    }

    [Fact]
    public async Task Many_resources_are_checked_in_turns_and_a_problem_in_each()
    {
        CheckMemory memory = new(_time);
        _broken = "ocf:99";

        var first = await memory.RunAsync(Checks, RunAsync, CancellationToken.None);
        await memory.Remainder;
        _runs = 0;
        var second = await memory.RunAsync(Checks, RunAsync, CancellationToken.None);
        int repeated = _runs;
        _broken = null;
        var third = await memory.RunAsync(Checks, RunAsync, CancellationToken.None);

        Assert.InRange(Checks.Count(first.IsDeferred.Invoke), 40, 50);
        Assert.Null(first.ResultOf(Checks[99]));
        Assert.InRange(repeated, 50, 60);
        Assert.DoesNotContain(Checks, second.IsDeferred);
        Assert.Equal(5, second.ResultOf(Checks[99])?.ExitCode);
        Assert.All(Checks, check => Assert.Equal(0, third.ResultOf(check)?.ExitCode));
    }

    private Task<AgentResult> RunAsync(AgentInvocation check, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _runs++;
            _time.Advance(TimeSpan.FromMilliseconds(100));
            return Task.FromResult(new AgentResult { End = AgentEnd.Exited, ExitCode = check.Resource == _broken ? 5 : 0 });
        }
    }
}
