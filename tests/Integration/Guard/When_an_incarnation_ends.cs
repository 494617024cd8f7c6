using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Guard;

namespace Quorate.Tests.Integration.Guard;

/// <summary>Source: DESIGN rules S7 and S9: at the lease's end everything is stopped and proven before a new incarnation begins.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_an_incarnation_ends : IAsyncLifetime
{
    private readonly GuardedNode _node = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("")]
    [InlineData("stop does nothing")]
    public async Task By_its_lease_a_daemon_that_called_setsid_is_gone_before_the_next_one(string stubborn)
    {
        await using GuardProcess guard = _node.Serve();
        TaskCompletionSource<(GuardHello Hello, bool IsAlive)> second = new(TaskCreationOptions.RunContinuationsAsynchronously);
        GuardHello first = await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        guard.Client.HelloReceived += hello =>
        {
            if (hello.Greeting.Incarnation != first.Greeting.Incarnation)
            {
                second.TrySetResult((hello, GuardedNode.IsAlive(_node.DaemonIdOrNone())));
            }
        };

        int daemon = await _node.StartDaemonAsync(guard.Client, 1_500, stubborn);
        Assert.True(GuardedNode.IsAlive(daemon));
        (GuardHello hello, bool wasAlive) = await second.Task.WaitAsync(GuardedNode.Patience);

        Assert.False(wasAlive);
        Assert.False(GuardedNode.IsAlive(daemon));
        Assert.Equal(first.Greeting.Incarnation, Assert.Single(hello.Greeting.ProvenEnded));
        Assert.Empty(hello.Journal);
        Assert.Contains(_node.Written, line => line == "stop a");
        Assert.Contains(_node.Log, line => line.Contains("[69]", StringComparison.Ordinal));
    }

    /// <summary>The init script of a program that lies on the service's own file system is gone with it, and cannot say a second time that it stopped.</summary>
    [Fact]
    public async Task An_agent_that_was_unmounted_after_its_stop_is_proven_stopped()
    {
        _node.Agent("script", "[ \"$1\" = monitor ] && exit 7; exit 0");
        _node.Agent("disk", "[ \"$1\" = monitor ] && exit 7; [ \"$1\" = stop ] && rm \"$(dirname \"$0\")/script\"; exit 0");
        await using GuardProcess guard = _node.Serve(stopDeadlineMilliseconds: 500);
        TaskCompletionSource<GuardReport.Ended> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        guard.Client.Ended += report => ended.TrySetResult(report);
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        guard.Client.SetLease(GuardedNode.BootMilliseconds() + 700);

        await guard.Client.BeginAsync(
            _node.Start(1) with { Stop = [_node.Run("script", "stop"), _node.Run("disk", "stop")], Monitor = [_node.Run("script", "monitor"), _node.Run("disk", "monitor")] },
            CancellationToken.None);

        await ended.Task.WaitAsync(GuardedNode.Patience);
    }

    /// <summary>Source: DESIGN S7, what counts is that nothing runs. A machine that is reset has no better disk afterwards.</summary>
    [Fact, Trait("Rule", "S7")]
    public async Task A_disk_that_takes_no_writes_is_no_reason_to_destroy_the_node()
    {
        await using GuardProcess guard = _node.Serve(stopDeadlineMilliseconds: 500);
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        await _node.StartDaemonAsync(guard.Client, 1_500);
        string away = $"{_node.StateDirectory}.away";
        Directory.Move(_node.StateDirectory, away);

        await GuardedNode.UntilAsync(() => _node.Log.Any(line => line.Contains("the journal of the incarnation cannot be written", StringComparison.Ordinal)), "the next incarnation waits for the disk");
        using Process kill = Process.Start("kill", ["-TERM", $"{guard.Id}"]);

        Assert.Equal(0, await guard.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience));
        Assert.DoesNotContain(_node.Log, line => line.Contains("[1411]", StringComparison.Ordinal));
        Directory.Move(away, _node.StateDirectory);
    }

    [Fact]
    public async Task A_stop_that_cannot_be_proven_is_never_claimed()
    {
        _node.Agent("held", "echo \"$1\" >> \"$OCF_RESKEY_dir/log\"; [ \"$1\" = monitor ] && [ ! -e \"$OCF_RESKEY_dir/released\" ] && exit 1; [ \"$1\" = monitor ] && exit 7; exit 0");
        await using GuardProcess guard = _node.Serve(stopDeadlineMilliseconds: 500);
        TaskCompletionSource<GuardReport.Unproven> unproven = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<GuardReport.Ended> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        guard.Client.Unproven += report => unproven.TrySetResult(report);
        guard.Client.Ended += report => ended.TrySetResult(report);
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        guard.Client.SetLease(GuardedNode.BootMilliseconds() + 700);
        await guard.Client.BeginAsync(_node.Start(1, "held"), CancellationToken.None);
        await GuardedNode.UntilAsync(() => _node.Log.Any(line => line.Contains("[1411]", StringComparison.Ordinal)), "the deadline passes");
        bool wasClaimed = ended.Task.IsCompleted;
        File.WriteAllText(Path.Combine(_node.Root, "released"), "");
        await ended.Task.WaitAsync(GuardedNode.Patience);

        Assert.False(wasClaimed);
        Assert.Contains("held:a", Assert.Single((await unproven.Task).Reasons), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_slow_stop_gets_its_own_timeout_after_a_deadline_that_resets_nothing()
    {
        _node.Agent("slow", "cd $OCF_RESKEY_dir; case $1 in stop) sleep 1; : >stopped ;; *) [ ! -e stopped ] || exit 7 ;; esac");
        await using GuardProcess guard = _node.Serve(stopDeadlineMilliseconds: 500);
        TaskCompletionSource<GuardReport.Ended> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        guard.Client.Ended += report => ended.TrySetResult(report);
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        guard.Client.SetLease(GuardedNode.BootMilliseconds() + 1_500);
        await guard.Client.BeginAsync(_node.Start(1, "slow"), CancellationToken.None);
        await ended.Task.WaitAsync(GuardedNode.Patience);

        Assert.Contains(_node.Log, line => line.Contains("[1411]", StringComparison.Ordinal));
        Assert.True(File.Exists(Path.Combine(_node.Root, "stopped")));
    }

    /// <summary>Others count this node as fenced by the time that the first guard had; the second would take ten minutes of its own.</summary>
    [Fact, Trait("Rule", "S7")]
    public async Task A_guard_that_follows_one_that_died_has_no_more_time_than_that_one_had()
    {
        _node.Agent("held", "[ \"$1\" = monitor ] && [ ! -e \"$OCF_RESKEY_dir/released\" ] && exit 1; [ \"$1\" = monitor ] && exit 7; exit 0");
        await using (GuardProcess first = _node.Serve(stopDeadlineMilliseconds: 1_000))
        {
            await first.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
            first.Client.SetLease(GuardedNode.BootMilliseconds() + 1_000);
            await first.Client.BeginAsync(_node.Start(1, "held"), CancellationToken.None);
            string file = Path.Combine(_node.StateDirectory, "stop-deadline");
            await GuardedNode.UntilAsync(() => File.Exists(file) && File.ReadAllText(file).Length > 0, "the next guard can know the deadline");
            first.Kill();
            await first.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        }

        await using GuardProcess second = _node.Serve(stopDeadlineMilliseconds: 600_000);
        await GuardedNode.UntilAsync(() => _node.Log.Any(line => line.Contains("[1411]", StringComparison.Ordinal)), "the deadline of the first one passes");
        File.WriteAllText(Path.Combine(_node.Root, "released"), "");
        GuardHello next = await second.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        Assert.Single(next.Greeting.ProvenEnded);
    }

    [Fact]
    public async Task By_request_all_is_stopped_and_a_new_one_begins()
    {
        await using GuardProcess guard = _node.Serve();
        GuardHello first = await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        int daemon = await _node.StartDaemonAsync(guard.Client, 60_000);

        GuardReport.Ended ended = await guard.Client.EndIncarnationAsync("quorum dissolved", CancellationToken.None).WaitAsync(GuardedNode.Patience);

        Assert.Equal(first.Greeting.Incarnation, ended.Incarnation);
        Assert.False(GuardedNode.IsAlive(daemon));
    }

    [Fact]
    public async Task A_guard_that_leaves_stops_all_and_exits()
    {
        await using GuardProcess guard = _node.Serve();
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        int daemon = await _node.StartDaemonAsync(guard.Client, 60_000);

        GuardReport.Ended ended = await guard.Client.LeaveAsync("maintenance", CancellationToken.None).WaitAsync(GuardedNode.Patience);

        Assert.True(ended.IsLeaving);
        Assert.Equal(0, await guard.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience));
        Assert.False(GuardedNode.IsAlive(daemon));
    }

    /// <summary>Nobody takes over while the lease is renewed, so a virtual machine that shuts down slowly is no reason to reset its host.</summary>
    [Theory, Trait("Rule", "S7")]
    [InlineData(20_000, true)]
    [InlineData(300, false)]
    public async Task A_guard_that_leaves_waits_for_slow_services_while_the_lease_is_renewed_as_long_as_their_agents_may_take(int timeoutMilliseconds, bool isInTime)
    {
        // Long enough that a busy machine renews it in time; and renewed for longer than it and the stop deadline last together.
        const int leaseMilliseconds = 2_000;
        const int renewedMilliseconds = 3_500;
        _node.Agent("slow", """
            echo "$1" >> "$OCF_RESKEY_dir/log"
            case $1 in
            stop) until [ -e "$OCF_RESKEY_dir/released" ]; do sleep 0.05; done ;;
            monitor) [ -e "$OCF_RESKEY_dir/released" ] && exit 7 ;;
            esac
            """);
        await using GuardProcess guard = _node.Serve(stopDeadlineMilliseconds: 500);
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        guard.Client.SetLease(GuardedNode.BootMilliseconds() + leaseMilliseconds);
        GuardRequest.Begin start = _node.Start(1, "slow");
        await guard.Client.BeginAsync(start with { Stop = [_node.Run("slow", "stop", timeoutMilliseconds: timeoutMilliseconds)] }, CancellationToken.None);

        Task<GuardReport.Ended> leaving = guard.Client.LeaveAsync("told to stop", CancellationToken.None);
        long end = GuardedNode.BootMilliseconds() + renewedMilliseconds;
        await GuardedNode.UntilAsync(
            () =>
            {
                guard.Client.SetLease(GuardedNode.BootMilliseconds() + leaseMilliseconds);
                return isInTime ? GuardedNode.BootMilliseconds() > end : IsOverdue();
            },
            "the first lease and its stop deadline are over");
        bool wasOverdue = IsOverdue();
        File.WriteAllText(Path.Combine(_node.Root, "released"), "");
        await leaving.WaitAsync(GuardedNode.Patience);

        Assert.Equal(!isInTime, wasOverdue);
        Assert.Equal(isInTime, _node.Written.Count(line => line == "stop") == 1);

        bool IsOverdue() => _node.Log.Any(line => line.Contains("[1411]", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_guard_killed_leaves_its_successor_to_stop_and_prove()
    {
        GuardProcess guard = _node.Serve();
        GuardHello first = await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        int daemon = await _node.StartDaemonAsync(guard.Client, 60_000);
        guard.Kill();
        await guard.DisposeAsync();
        Assert.True(GuardedNode.IsAlive(daemon));

        await using GuardProcess next = _node.Serve();
        GuardHello hello = await next.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        Assert.Equal(first.Greeting.Incarnation, Assert.Single(hello.Greeting.ProvenEnded));
        Assert.NotEqual(first.Greeting.Incarnation, hello.Greeting.Incarnation);
        Assert.False(GuardedNode.IsAlive(daemon));
        Assert.Contains(_node.Written, line => line == "stop a");
    }

    [Fact]
    public async Task A_second_guard_of_the_same_directory_is_refused()
    {
        await using GuardProcess guard = _node.Serve();
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);

        await using GuardProcess second = _node.Serve();

        Assert.Equal(3, await second.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience));
        await GuardedNode.UntilAsync(() => _node.Log.Any(line => line.Contains($"another guard (process {guard.Id})", StringComparison.Ordinal)), "it says why");
    }

    [Fact]
    public async Task A_host_that_goes_away_ends_what_ran()
    {
        int daemon;
        await using (GuardProcess guard = _node.Serve())
        {
            await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
            daemon = await _node.StartDaemonAsync(guard.Client, 60_000);
        }

        Assert.False(GuardedNode.IsAlive(daemon));
    }

    [Fact]
    public async Task The_lease_of_an_ended_one_is_not_the_next_ones()
    {
        await using GuardProcess guard = _node.Serve();
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        Incarnation first = guard.Client.Incarnation;
        guard.Client.SetLease(GuardedNode.BootMilliseconds() + 60_000);
        await guard.Client.EndIncarnationAsync("test", CancellationToken.None).WaitAsync(GuardedNode.Patience);
        await GuardedNode.UntilAsync(() => guard.Client.Incarnation != first, "the next hello");

        GuardRefusedException refused = await Assert.ThrowsAsync<GuardRefusedException>(() => guard.Client.BeginAsync(_node.Start(1), CancellationToken.None));

        Assert.Contains("lease", refused.Message, StringComparison.Ordinal);
    }
}
