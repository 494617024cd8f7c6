using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Health;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Executor;

/// <summary>A link to /dev/full makes a write fail as on a full disk; a pipe that has no reader makes it hang.</summary>
[Trait("Rule", "S9")]
[Trait("Level", "2")]
public sealed class When_the_state_disk_fails
{
    [Theory]
    [InlineData("full")]
    [InlineData("hung")]
    public async Task A_service_is_still_stopped_and_a_restarted_executor_refuses_its_old_start(string fault)
    {
        await using ExecutingNode node = new() { IsGuardParent = true };
        string digest = await StartServiceAsync(node);
        await BreakStateFilesAsync(node, fault);

        OperationEnded stopped = await node.OrderAsync(NodeAction.Stop, 2, digest);
        await node.KillExecutorAsync();
        OperationEnded late = await node.OrderAsync(NodeAction.Start, 1, digest);

        Assert.Equal((OperationOutcome.Succeeded, false), (stopped.Outcome, stopped.IsRunning));
        Assert.Equal(OperationOutcome.Refused, late.Outcome);
        Assert.EndsWith("n1 stop w", node.Witnessed[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("full")]
    [InlineData("hung")]
    public async Task Lease_loss_ends_the_incarnation_and_the_next_one_reports_that(string fault)
    {
        await using ExecutingNode node = new();
        await StartServiceAsync(node);
        Incarnation? first = node.View.Incarnation;
        await BreakStateFilesAsync(node, fault);

        await node.DissolveAsync();
        await node.UntilAsync(() => node.Heartbeat?.Incarnation != first, "the next incarnation sends heartbeats");

        Assert.Equal(first, Assert.Single(node.Heartbeat?.ProvenEnded ?? []));
        Assert.EndsWith("n1 stop w", node.Witnessed[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hung_disk_is_reported_until_it_responds()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("quorate-disk-");
        string probe = Path.Combine(directory.FullName, "disk-check");
        await BreakAsync(probe, "hung");
        NodeHealth health = new(NullLogger.Instance);
        TimeSpan soon = TimeSpan.FromMilliseconds(200);
        using CancellationTokenSource end = new();

        Task running = new StateDiskCheck(health, [directory.FullName]) { Interval = soon, HungAfter = soon }.RunAsync(end.Token);
        await GuardedNode.UntilAsync(() => health.Problems is not null, "the disk is reported");
        NodeProblem problem = Assert.Single(health.Problems ?? []);
        await File.ReadAllBytesAsync(probe).WaitAsync(GuardedNode.Patience);
        await GuardedNode.UntilAsync(() => health.Problems is null, "the node is healthy again");
        await end.CancelAsync();

        await running;
        Assert.Equal(("state-disk", true, true), (problem.Check, problem.BlocksStarts, problem.MovesServices));
        directory.Delete(recursive: true);
    }

    private static async Task<string> StartServiceAsync(ExecutingNode node)
    {
        await node.StartAsync();
        string digest = node.Configure($"<ocf agent='quorate:Witness' name='w' directory='{node.Root}'/>");
        Assert.Equal(OperationOutcome.Succeeded, (await node.OrderAsync(NodeAction.Start, 1, digest)).Outcome);
        return digest;
    }

    private static Task BreakStateFilesAsync(ExecutingNode node, string fault) => Task.WhenAll(
        Directory.GetFiles(node.Root, "*.json", SearchOption.AllDirectories).Select(file => BreakAsync($"{file}.new", fault)));

    private static async Task BreakAsync(string file, string fault)
    {
        using Process command = fault == "full" ? Process.Start("ln", ["-s", "/dev/full", file]) : Process.Start("mkfifo", [file]);
        await command.WaitForExitAsync();
        Assert.Equal(0, command.ExitCode);
    }
}
