using System.Diagnostics;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Service.Guard;

namespace Quorate.Tests.Integration.Guard;

/// <summary>
/// Quorum lets others start a dead node's services by the time that its guard promised. Whatever becomes of the guards that follow, that is kept. Each case has a
/// PID namespace for a machine: reboot(2) ends it and nothing else.
/// </summary>
[Trait("Rule", "S7")]
[Trait("Level", "2")]
public sealed class When_an_earlier_guard_promised_to_reboot : IAsyncLifetime
{
    private const string LongOver = "1";

    private readonly GuardedNode _node = new() { Containment = "processes" };

    /// <summary>A guard was killed and left a service that never stops.</summary>
    public async Task InitializeAsync()
    {
        _node.Agent("held", "[ \"$1\" = monitor ] && exit 1; exit 0");
        await using GuardProcess first = _node.Serve();
        await first.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        first.Client.SetLease(GuardedNode.BootMilliseconds() + 60_000);
        await first.Client.BeginAsync(_node.Start(1, "held"), CancellationToken.None);
        first.Kill();
        await first.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
    }

    public async Task DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("reboot open", LongOver)]
    [InlineData("reboot last", LongOver)]
    public async Task The_next_one_does_it_though_it_promises_nothing_itself(string promise, string deadline) =>
        Assert.True(await IsDestroyedAsync(promise, deadline));

    [Fact]
    public async Task One_that_cannot_use_the_state_directory_does_it()
    {
        await File.WriteAllTextAsync(Path.Combine(_node.StateDirectory, "guard.id"), "");

        Assert.True(await IsDestroyedAsync("reboot open", LongOver));
    }

    /// <summary>No machine is reset for a directory alone: nothing was promised, or nothing is due since its last start.</summary>
    [Theory]
    [InlineData("none open", LongOver, "")]
    [InlineData("reboot open", "0", "")]
    [InlineData("reboot open", LongOver, "another life")]
    public async Task Without_a_promise_that_counts_it_says_so_and_ends(string promise, string deadline, string life)
    {
        await File.WriteAllTextAsync(Path.Combine(_node.StateDirectory, "guard.id"), "");

        Assert.False(await IsDestroyedAsync(promise, deadline, life));
    }

    [Theory]
    [InlineData(9_000, false, 9_000)] // in time
    [InlineData(5_500, false, 6_000)] // late: one round
    [InlineData(5_500, true, 5_000)] // which was begun before
    public void It_has_no_more_time_than_is_left(long deadline, bool isLastRound, long expected) =>
        Assert.Equal(expected, new StopPromise(deadline, IsRebooting: true, isLastRound).DeadlineOfNext(now: 5_000));

    /// <summary>Each of them would have a second more, for ever.</summary>
    [Fact]
    public async Task Guards_that_keep_dying_gain_no_time()
    {
        string file = Path.Combine(_node.StateDirectory, "stop-deadline");
        string[] words = (await File.ReadAllTextAsync(file)).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        await File.WriteAllTextAsync(file, $"{LongOver} none open {string.Join(' ', words[3..])}");

        await using GuardProcess second = _node.Serve();
        await GuardedNode.UntilAsync(() => File.ReadAllText(file).Contains(" last ", StringComparison.Ordinal), "its last round is written down");
        second.Kill();

        Assert.StartsWith($"{LongOver} none last", (await File.ReadAllTextAsync(file)).Trim(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Where_nothing_was_left_a_directory_that_cannot_be_used_resets_no_machine()
    {
        await File.WriteAllTextAsync(Path.Combine(_node.StateDirectory, "guard.id"), "");
        Directory.GetFiles(Path.Combine(_node.StateDirectory, "journal")).ToList().ForEach(File.Delete);

        Assert.False(await IsDestroyedAsync("reboot open", LongOver));
    }

    /// <summary>Starts a guard that promises nothing on a machine of its own, and sees whether that is still there when the guard has ended.</summary>
    private async Task<bool> IsDestroyedAsync(string promise, string deadline, string life = "")
    {
        (string host, string began, string survived) = (Path.Combine(_node.Root, "host"), Path.Combine(_node.Root, "began"), Path.Combine(_node.Root, "survived"));
        string written = life.Length > 0 ? life : "$(cat /proc/sys/kernel/random/boot_id) $(cut -d ' ' -f 22 /proc/1/stat)";
        string machine = $"""
            echo "{deadline} {promise} {written}" >"{_node.StateDirectory}/stop-deadline"
            mkfifo "{host}" && sleep 1000 >"{host}" & touch "{began}"
            while ! [ -p "{host}" ]; do :; done
            "{GuardedNode.GuardFile}" --state "{_node.StateDirectory}" --node n1 --agents "{_node.AgentDirectory}" --containment processes --serve <"{host}"
            touch "{survived}"
            """;
        using Process namespaced = Process.Start("unshare", ["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", machine]);
        await namespaced.WaitForExitAsync().WaitAsync(GuardedNode.Patience);
        Assert.True(File.Exists(began), "no namespace could be made");
        return !File.Exists(survived);
    }
}
