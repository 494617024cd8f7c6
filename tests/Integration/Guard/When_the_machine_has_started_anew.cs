using System.Diagnostics;
using Quorate.Executor.Service.Guard;

namespace Quorate.Tests.Integration.Guard;

/// <summary>
/// After a power loss an agent may ask what is not up yet, and cannot say that its service is stopped. All that ran has ended with the machine, so it is asked again until
/// it can: a machine that resets itself for it would never come up.
/// </summary>
[Trait("Rule", "S7")]
[Trait("Level", "2")]
public sealed class When_the_machine_has_started_anew
{
    private const int StopDeadlineMilliseconds = 500;

    /// <summary>The machine is a PID namespace: reboot(2) ends it and nothing else.</summary>
    [Fact]
    public async Task What_cannot_be_proven_stopped_yet_does_not_reset_it()
    {
        GuardedNode node = new() { Containment = "processes" };
        string survived = Path.Combine(node.Root, "survived");
        node.Agent("late", $"""[ "$1" != monitor ] || [ "$(cut -d . -f 1 /proc/uptime)" -lt "$(cat "{node.Root}/due" 2>/dev/null || echo 0)" ] || touch "{survived}"; exit 1""");
        await LoseAsync(node);

        // Long after the deadline that would count for a guard that died alone.
        long due = (GuardedNode.BootMilliseconds() + (8 * StopDeadlineMilliseconds)) / 1000;
        await File.WriteAllTextAsync(Path.Combine(node.Root, "due"), $"{due}\n");
        string machine = $"""
            mkfifo "{node.Root}/host" && sleep 1000 >"{node.Root}/host" &
            while ! [ -p "{node.Root}/host" ]; do :; done
            exec "{GuardedNode.GuardFile}" --state "{node.StateDirectory}" --node n1 --agents "{node.AgentDirectory}" --containment processes \
                --stop-deadline {StopDeadlineMilliseconds} --escalate reboot --serve <"{node.Root}/host"
            """;
        using Process namespaced = Process.Start("unshare", ["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", machine]);
        try
        {
            await GuardedNode.UntilAsync(() => namespaced.HasExited || File.Exists(survived), "the machine is reset, or an agent is asked after the deadline");

            Assert.True(File.Exists(survived), "the machine was reset");
        }
        finally
        {
            namespaced.Kill();
            await node.RemoveAsync();
        }
    }

    /// <summary>Or a machine that is to be switched off waits for minutes, for a proof that it does not need.</summary>
    [Fact]
    public async Task A_guard_that_is_told_to_end_leaves_the_proof_to_the_next()
    {
        GuardedNode node = new() { Containment = "processes" };
        node.Agent("late", "exit 1");
        await LoseAsync(node);
        string file = Path.Combine(node.StateDirectory, "stop-deadline");
        await File.WriteAllTextAsync(file, "1 reboot open another life\n");
        await using (GuardProcess guard = node.Serve())
        {
            await GuardedNode.UntilAsync(
                () => node.Log.Any(line => line.Contains("not verified stopped", StringComparison.Ordinal)), "a round has failed");

            using Process kill = Process.Start("kill", ["-TERM", $"{guard.Id}"]);

            Assert.Equal(0, await guard.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience));
        }

        Assert.NotEmpty(Directory.GetFiles(Path.Combine(node.StateDirectory, "journal")));
        Assert.Contains("another life", await File.ReadAllTextAsync(file), StringComparison.Ordinal);
        await node.RemoveAsync();
    }

    /// <summary>The file system that the init script lies on is mounted by the cluster: it is never there before the node is.</summary>
    [Fact, Trait("Rule", "S9")]
    public async Task What_no_agent_is_left_to_speak_for_has_ended_with_it()
    {
        GuardedNode node = new() { Containment = "processes" };
        node.Agent("late", "exit 1");
        await LoseAsync(node);
        File.Delete(Path.Combine(node.AgentDirectory, "late"));
        await File.WriteAllTextAsync(Path.Combine(node.StateDirectory, "stop-deadline"), "1 reboot open another life\n");

        await ServeOnceAsync(node);

        Assert.Empty(Directory.GetFiles(Path.Combine(node.StateDirectory, "journal")));
        await node.RemoveAsync();
    }

    /// <summary>Agents keep process numbers there, and would kill whoever has them now. Source: OCF, HA_RSCTMP is empty after a reboot.</summary>
    [Fact]
    public async Task What_agents_noted_is_forgotten_then_and_not_before()
    {
        GuardedNode node = new();
        string note = Path.Combine(node.StateDirectory, "tmp", "daemon.pid");
        await ServeOnceAsync(node);
        await File.WriteAllTextAsync(note, "1");

        await ServeOnceAsync(node);
        bool wasKept = File.Exists(note);
        await File.WriteAllTextAsync(Path.Combine(node.StateDirectory, "stop-deadline"), "0 none open another life\n");
        await ServeOnceAsync(node);

        Assert.Equal((true, false), (wasKept, File.Exists(note)));
        await node.RemoveAsync();
    }

    private static async Task ServeOnceAsync(GuardedNode node)
    {
        await using GuardProcess guard = node.Serve();
        await guard.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
    }

    /// <summary>The node ran the service "late" when all of it ended.</summary>
    private static async Task LoseAsync(GuardedNode node)
    {
        await using GuardProcess earlier = node.Serve();
        await earlier.Client.StartAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
        earlier.Client.SetLease(GuardedNode.BootMilliseconds() + 60_000);
        await earlier.Client.BeginAsync(node.Start(1, "late"), CancellationToken.None);
        earlier.Kill();
        await earlier.WaitForExitAsync(CancellationToken.None).WaitAsync(GuardedNode.Patience);
    }
}
