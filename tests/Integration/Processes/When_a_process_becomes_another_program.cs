using System.Diagnostics;
using System.Runtime.Versioning;
using Quorate.Contracts;
using Quorate.Executor.Guard.Containment;
using Quorate.Hosting.Fencing;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Processes;

/// <summary>
/// For a moment it shows no environment, and so no mark. Processes that do nothing else show none in one look of eight: to be missed
/// in none of so many rounds is no luck. Source: DESIGN 3, S6 and S9.
/// </summary>
[SupportedOSPlatform("linux")]
public sealed class When_a_process_becomes_another_program
{
    private const int Rounds = 60;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    [Trait("Rule", "S6")]
    public Task A_fence_agent_leaves_none() =>
        MissNoneAsync(FenceRunProcesses.Variable, Guid.NewGuid().ToString("N"), mark => new FenceRunProcesses(mark).EndAllAsync());

    [Fact]
    [Trait("Rule", "S9")]
    public Task A_stopped_service_leaves_none_where_there_are_no_cgroups()
    {
        string guard = Guid.NewGuid().ToString("N");
        ContainedGroup service = ContainedGroup.Of(new ServiceName("web"));
        ProcessContainment containment = new(guard);
        return MissNoneAsync(ProcessMark.Variable, $"{guard}/{service.Run(1).Path}", _ => containment.KillAsync(service, Patience));
    }

    /// <summary>As a database's with a thread that still writes: the process shows itself as ended, and its environment is gone.</summary>
    [Fact]
    [Trait("Rule", "S9")]
    public async Task One_whose_first_thread_has_ended_is_left_all_the_same()
    {
        string guard = Guid.NewGuid().ToString("N");
        ContainedGroup service = ContainedGroup.Of(new ServiceName("web"));
        ProcessContainment containment = new(guard);
        ProcessStartInfo start = new("/usr/bin/python3", ["-c", "import ctypes, threading, time; threading.Thread(target=time.sleep, args=(1000,)).start(); ctypes.CDLL(None).pthread_exit(None)"]);
        start.Environment[ProcessMark.Variable] = $"{guard}/{service.Path}";
        using Process database = Process.Start(start)!;
        string threads = $"/proc/{database.Id}/task";
        await GuardedNode.UntilAsync(() => !GuardedNode.IsAlive(database.Id), "the end of its first thread");
        int before = Directory.GetDirectories(threads).Length;

        bool isGone = await containment.KillAsync(service, Patience);

        Assert.Equal((2, true), (before, isGone));
        await database.WaitForExitAsync().WaitAsync(Patience);
    }

    private static async Task MissNoneAsync(string variable, string mark, Func<string, Task<bool>> end)
    {
        for (int round = 0; round < Rounds; round++)
        {
            ProcessStartInfo start = new("/bin/sh", ["-c", """exec sh -c "$0" "$0" """, """exec sh -c "$0" "$0" """]);
            start.Environment[variable] = mark;
            using Process restless = Process.Start(start)!;
            try
            {
                Assert.True(await end(mark).WaitAsync(Patience));
                await GuardedNode.UntilAsync(() => !GuardedNode.IsAlive(restless.Id), $"the end of process {restless.Id} in round {round}");
            }
            finally
            {
                restless.Kill();
            }
        }
    }
}
